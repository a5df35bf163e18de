"""Fuzzers with planted outcomes, for the tests of the runner."""

import os
import subprocess
import sys

from tests.fuzz.runner import CannotRun, Fuzzer, main


def fails(seed: int) -> list[str]:
    if seed == 2:
        raise KeyError(seed)
    return ["A planted problem"] if seed == 3 else []


def hangs(seed: int) -> list[str]:
    if seed == 1:
        sleeper = subprocess.Popen([sys.executable, "-c", "import time; time.sleep(600)"])
        print(f"Started {sleeper.pid}", flush=True)
        sleeper.wait()
    return []


def crashes(seed: int) -> list[str]:
    if seed == 1:
        os._exit(1)
    return []


def lacks(_seed: int) -> list[str]:
    raise CannotRun("there's no browser")


FUZZERS = [
    Fuzzer("fails", "tests.fuzz.planted:fails", share=1, usual_s=0.01),
    Fuzzer("hangs", "tests.fuzz.planted:hangs", share=1, usual_s=0.01, limit_s=1),
    Fuzzer("crashes", "tests.fuzz.planted:crashes", share=1, usual_s=0.01),
    Fuzzer("lacks", "tests.fuzz.planted:lacks", share=1, usual_s=0.01),
]

if __name__ == "__main__":
    raise SystemExit(main(FUZZERS, "tests.fuzz.planted"))
