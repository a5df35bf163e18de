"""Run the tests that need other people's software or much time. The exit status is 0 only if all have passed."""

import argparse
import signal
import sys
from pathlib import Path

from tests.release.jobs import JOBS
from tests.release.runner import run_jobs

LOGS = Path("dist", "test-release")


def main() -> bool:
    parser = argparse.ArgumentParser(prog=f"python -m {__package__}", description=__doc__)
    parser.add_argument("jobs", nargs="*", metavar="JOB", help="which ones to run (default: all)")
    parser.add_argument("--list", action="store_true", help="only say what each job tests")
    options = parser.parse_args()
    if unknown := [name for name in options.jobs if name not in JOBS]:
        parser.error(f"there's no job {unknown[0]}. Choose from: {' '.join(JOBS)}")
    jobs = {name: JOBS[name] for name in options.jobs or JOBS}
    if options.list:
        width = max(map(len, jobs))
        print("\n".join(f"{name:<{width}}  {job.about}" for name, job in jobs.items()))
        return True

    # A job has its own session, so it would outlive a runner that these signals ended.
    for ending in (signal.SIGHUP, signal.SIGTERM):
        if signal.getsignal(ending) != signal.SIG_IGN:
            signal.signal(ending, signal.default_int_handler)
    return run_jobs(jobs, LOGS)


if __name__ == "__main__":
    sys.exit(0 if main() else 1)
