"""Fuzzers with planted outcomes, for the tests of the runner."""

import os
import subprocess
import sys
import time

from tests.fuzz.runner import CannotRun, Fuzzer, main


def passes(_seed: int) -> list[str]:
    time.sleep(0.01)
    return []


def fails(seed: int) -> list[str]:
    if seed % 10 == 7:
        raise KeyError(seed)
    return [f"{seed} ends in 3"] if seed % 10 == 3 else []


def hangs(seed: int) -> list[str]:
    if seed == 1:
        sleeper = subprocess.Popen([sys.executable, "-c", "import time; time.sleep(600)"])
        print(f"Started {sleeper.pid}", flush=True)
        sleeper.wait()
    return []


def crashes(_seed: int) -> list[str]:
    os._exit(1)


def lacks(_seed: int) -> list[str]:
    raise CannotRun("there's no browser")


FUZZERS = [
    Fuzzer("passes", "tests.fuzz.planted:passes", share=1, usual_s=0.01),
    Fuzzer("fails", "tests.fuzz.planted:fails", share=1, usual_s=0.01),
    Fuzzer("hangs", "tests.fuzz.planted:hangs", share=1, usual_s=0.01, limit_s=1),
    Fuzzer("crashes", "tests.fuzz.planted:crashes", share=1, usual_s=0.01, depends_on_timing=True),
    Fuzzer("lacks", "tests.fuzz.planted:lacks", share=1, usual_s=0.01),
]

if __name__ == "__main__":
    raise SystemExit(main(FUZZERS, "tests.fuzz.planted"))
