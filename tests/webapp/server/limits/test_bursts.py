"""A request doesn't wait for all of a hundred similar ones. That depends on green threads, so it needs a process."""

import subprocess
import sys

import pytest

from tests.support import ROOT

BURST = """
import threading, time
from webapp.server.limits.scheduling import RequestPacer, FairLock, Sender, visitor

pacer, lock = RequestPacer(time.sleep), FairLock()

def without_waiting(group):
    pacer.enter(Sender("campus", group))
    answered.append(group)

def with_database(group):
    visitor.set(Sender("campus", group))
    with lock, lock:
        before = len(answered)
        time.sleep(0)
        assert len(answered) == before
        answered.append(group)

for answer in (without_waiting, with_database):
    answered = []
    for task in [spawn(answer, group) for group in ["export"] * 100 + ["hand-in"]]:
        finish(task)
    assert answered.index("hand-in") <= 3, (answer, answered.index("hand-in"))

def from_address(address, group):
    pacer.enter(Sender(address, group))
    answered.append(address)

answered = []
for task in [spawn(from_address, address, str(group)) for group, address in enumerate(["campus"] * 100 + ["home"])]:
    finish(task)
assert answered.index("home") <= 3, answered.index("home")
"""

BACKENDS = {
    "eventlet": "from eventlet import monkey_patch, spawn; monkey_patch(); finish = lambda task: task.wait()",
    "gevent": "from gevent import monkey, spawn; monkey.patch_all(); finish = lambda task: task.get()",
}


@pytest.mark.slow
@pytest.mark.parametrize("backend", BACKENDS)
def test_another_request_overtakes_a_burst(backend: str) -> None:
    subprocess.run([sys.executable, "-c", BACKENDS[backend] + BURST], cwd=ROOT, check=True)
