"""The order of turns on the server's own process. That depends on green threads, so it needs a process."""

import subprocess
import sys

import pytest

from tests.support import ROOT

SCRIPT = """
import time
from prometheus_client import generate_latest
from webapp.server import logs
from webapp.server.limits.meter import STALL_S, Meter
from webapp.server.limits.scheduling import STRETCH_S, FairLock, Processor
from webapp.server.limits.usage import Sender, Usage, visitor
from webapp.server.monitoring import Metrics

# Only ``work`` takes time.
now_s = 0.0
logs.configure("plain")
usage, metrics = Usage(1, lambda: 0), Metrics()
meter = Meter(usage, metrics, lambda: now_s)
processor, lock = Processor(usage, meter, spawn, lambda: now_s), FairLock(usage)
meter.start()

def work(name, seconds):
    global now_s
    now_s += seconds
    done.append(name)

def request(sender, seconds=0.001, slices=1):
    visitor.set(sender)
    meter.work_for(sender, sender.group)
    processor.wait_for_turn(sender)
    for _ in range(slices):
        work(sender.group, seconds)
        processor.time_slice()

def with_database(sender):
    visitor.set(sender)
    meter.work_for(sender, sender.group)
    with lock, lock:
        before = len(done)
        time.sleep(0)
        assert len(done) == before
        work(sender.group, 0.001)

def run(*calls):
    global done
    done = []
    for task in [spawn(*call) for call in calls]:
        finish(task)
    return done

for answer in (request, with_database):
    order = run(*[(answer, Sender("campus", group)) for group in ["export"] * 100 + [answer.__name__]])
    assert order.index(answer.__name__) <= 2, order

order = run(*[(request, Sender(address, address)) for address in ["campus"] * 100 + ["home"]])
assert order.index("home") <= 2, order

# A stranger's steps are long, and a class's are short. That's no reason to take turns one by one.
student = Sender("campus", "replay", principal="class student/Mia")
order = run((request, Sender("campus", "search"), 0.04, 5), (request, student, 2 * STRETCH_S, 50))
assert order == ["search"] + ["replay"] * 50 + ["search"] * 4, order
assert round(usage.of_account("class"), 6) == 100 * STRETCH_S

def in_background():
    for _ in range(50):
        work("background", 2 * STRETCH_S)
        processor.time_slice()

usage._seconds.clear()
usage.charge(student, 0.01)
assert run((in_background,), (request, student)).index("replay") <= 2

run((request, Sender("campus", "short"), 0.9 * STALL_S, 3), (request, Sender("campus", "long"), 2 * STALL_S))
meter.report()
assert [line for line in generate_latest(metrics.registry).splitlines() if b"stalls_total{" in line] == [
    b'quorumscope_stalls_total{cause="long"} 1.0'
]
"""

BACKENDS = {
    "eventlet": "from eventlet import monkey_patch, spawn; monkey_patch(); finish = lambda task: task.wait()",
    "gevent": "from gevent import monkey, spawn; monkey.patch_all(); finish = lambda task: task.get()",
}


@pytest.mark.parametrize("backend", ["eventlet", pytest.param("gevent", marks=pytest.mark.slow)])
def test_turns_go_by_the_time_used_and_stalls_are_reported(backend: str, monkeypatch: pytest.MonkeyPatch) -> None:
    # Its resolver is slow to load.
    monkeypatch.setenv("EVENTLET_NO_GREENDNS", "yes")
    command = [sys.executable, "-c", BACKENDS[backend] + SCRIPT]
    ended = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert ended.returncode == 0, ended.stderr
    assert "warning stalled cause=long seconds=0.2 " in ended.stderr
