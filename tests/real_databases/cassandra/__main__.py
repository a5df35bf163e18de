"""Compare the engine with a real Cassandra on random stories, and check two histories of concurrent clients.

It needs Linux, a JDK 17, Maven, and 5 GB of memory. The stories and histories are saved in dist/cassandra.
"""

import argparse
import math
import secrets
import shutil
import signal
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Iterable, Iterator
from pathlib import Path

import pytest

import quorumscope as qs
from tests.real_databases.cassandra.histories import EXPECTED_VERDICTS, record_history
from tests.real_databases.cassandra.random_stories import THEMES, random_story
from tests.real_databases.cassandra.real import Cassandra
from tests.real_databases.cassandra.recordings import RECORDINGS, as_text, disagreement, forced_steps, read_recordings
from tests.real_databases.stories import Story
from tests.support import ROOT

OUTPUT = ROOT / "dist" / "cassandra"
SEEDS_MIN = 10
# On a busy machine, a healthy node can miss a timeout.
ATTEMPTS = 3
REPEATED_SHARE_MAX = 0.05


def main() -> bool:
    options = _parse_arguments()
    deadline = time.monotonic() + options.seconds
    if options.replay:
        return _report((story, disagreement(story, SEEDS_MIN), 1) for story in read_recordings(options.replay))

    seeds = range(options.seed, options.seed + options.stories)
    stories = read_recordings() if options.record else map(random_story, seeds)
    OUTPUT.mkdir(parents=True, exist_ok=True)
    path = OUTPUT / f"stories-{options.seed}.tsv"
    with (
        tempfile.TemporaryDirectory(prefix="cassandra-") as folder,
        Cassandra(Path(folder)) as cluster,
    ):
        print("Starting six nodes. That takes about a minute ...", flush=True)
        cluster.warm_up()
        passed = [_check_history(cluster, level) for level in EXPECTED_VERDICTS]
        passed.append(_report(_play(cluster, stories, path, deadline)))
    print(f"The stories are in {shutil.move(path, RECORDINGS) if options.record else path}.")
    return all(passed)


def _parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog=f"python -m {__package__}", description=__doc__)
    parser.add_argument("--stories", type=int, default=50, help="how many to play (default: 50)")
    parser.add_argument("--seed", type=int, default=secrets.randbelow(10**9), help="of the first (default: random)")
    modes = parser.add_mutually_exclusive_group()
    modes.add_argument(
        "--seconds", type=float, default=math.inf, help="stop after this time, once each theme has had a story"
    )
    modes.add_argument("--record", action="store_true", help="record the stories of the quick tests again")
    modes.add_argument(
        "--replay", type=Path, metavar="FILE", help="compare the engine with saved stories, without Java"
    )
    options = parser.parse_args()
    if options.stories < 1:
        parser.error("--stories must be at least 1")
    if options.replay and not options.replay.is_file():
        parser.error(f"there's no file {options.replay}")
    return options


def _check_history(cluster: Cassandra, level: str) -> bool:
    """Return True if a history gets its expected verdict. A violation takes luck, but one is final."""
    path = OUTPUT / f"history-{level}.edn"
    expected = EXPECTED_VERDICTS[level]
    for _ in range(ATTEMPTS):
        history = record_history(cluster, level, path)
        answered = [operation for operation in history.operations if operation.end_us is not None]
        reads = sum(operation.kind == "read" for operation in answered)
        writes = len(answered) - reads
        verdict = qs.check(history).word
        counts = f"{reads} reads, {writes} writes, {len(history.operations) - len(answered)} of unknown outcome"
        print(f"Linearizability at {level}: {verdict}, expected {expected} ({counts})", flush=True)
        # Without both reads and writes, a history would pass any check.
        if verdict == expected and reads and writes:
            return True
        if verdict == "violated":
            break
    print(path.read_text())
    return False


def _play(
    cluster: Cassandra, stories: Iterable[Story], path: Path, deadline: float
) -> Iterator[tuple[Story, str | None, int]]:
    """Play and save stories. Yield each recording, how the engine differs from it, and the number of attempts."""
    with path.open("w", encoding="utf-8", buffering=1) as file:
        for number, story in enumerate(stories, 1):
            for attempt in range(1, ATTEMPTS + 1):
                recording = cluster.play(story)
                if not (difference := disagreement(recording, SEEDS_MIN)):
                    break
                print(f"{as_text(recording)}Attempt {attempt}: {difference}", flush=True)
            file.write(as_text(recording))
            yield recording, difference, attempt
            if time.monotonic() > deadline and number >= len(THEMES):
                return


def _report(results: Iterable[tuple[Story, str | None, int]]) -> bool:
    total: Counter[str] = Counter()
    for story, difference, attempts in results:
        print(f"{story.title}. {f'DIFFERS. {difference}' if difference else 'Agrees.'}", flush=True)
        total["failed" if difference else "passed"] += 1
        total["repeated"] += attempts > 1 and not difference
        total["steps"] += len(story.steps)
        total["forced"] += forced_steps(story)
    print(f"{total['forced']} of {total['steps']} steps left no choice, so {SEEDS_MIN} seeds had to give their result.")
    print(f"{total['repeated']} stories only agreed when Cassandra played them again.")
    if total["failed"]:
        print("To play one again: --stories 1 --seed SEED")
    print(f"Cassandra: {total['passed']} passed, {total['failed']} failed")
    return not total["failed"] and total["repeated"] <= 1 + REPEATED_SHARE_MAX * total["passed"]


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        sys.exit(0 if main() else 1)
    except KeyboardInterrupt:
        sys.exit("Stopped.")
    except (pytest.fail.Exception, pytest.skip.Exception) as error:
        sys.exit(f"Cassandra can't run: {error}")
