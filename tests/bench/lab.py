"""Print how long the lab's search takes for wrong and right protocols: ``make bench NAME=lab``."""

import time

from tests.support.lab_protocols import CLASSIC_BUGS, CORRECT
from webapp.lessons.assessment import assess


def row(name: str, source: str) -> float:
    start_s = time.process_time()
    report = assess(source)
    seconds, last = time.process_time() - start_s, report.results[-1]
    states = sum(result.states for result in report.results)
    print(f"{name:26}{report.word:10}{last.check.name:18}{len(last.steps):3} steps {states:8,} states {seconds:6.2f} s")
    return seconds


if __name__ == "__main__":
    print(f"All bugs: {sum(row(name, source) for name, (source, *_) in CLASSIC_BUGS.items()):.2f} s of CPU")
    for name, source in CORRECT.items():
        row(name, source)
