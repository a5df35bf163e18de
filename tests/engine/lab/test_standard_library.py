"""Habits from the standard library work, and neither they nor good luck hide a bug."""

from textwrap import indent

import pytest

from engine.lab.findings import investigate
from engine.lab.runtime.environment import Environment
from tests.support.lab_protocols import ABD, exercise_with, outcomes, solution, with_store
from webapp.lab.feedback import report_on

pytestmark = pytest.mark.slow

IMPORTS = "import asyncio, datetime, functools, hashlib, random, re, secrets, string, sys, time, uuid\n"
PUT = "Put(key, version, value)"
QUORUM = f"self.quorum({PUT}, self.majority)"
ALL_FAULTS = 'LongRuns(faults=["restart", "duplicate", "timeout", "crash"], steps=1000)'
TWO_WRITERS = "Check('two', ['A write x apple', 'B write x pear', 'C read x', 'C read x'], steps=16_000)"
GOSSIP = "        for peer in self.peers:\n            self.send(peer, Share(self.disk))\n"
STORES = "        if version > self.disk.get(key, EMPTY)[0]:\n            self.disk[key] = version, value\n"

IN_BACKGROUND = f"""\
async def put(node):
    await self.ask(node, {PUT})
    acknowledge(node)
for node in self.nodes:
    asyncio.create_task(put(node))
"""
RIGHT_STORES = {
    "sleeps": f"await asyncio.sleep(random.random())\ntime.sleep(1)\nawait {QUORUM}",
    "wait_for": f"""\
while True:
    try:
        return await asyncio.wait_for({QUORUM}, timeout=0.5)
    except TimeoutError:
        await asyncio.sleep(0.1)""",
    "polls": f"acks = []\nacknowledge = acks.append\n{IN_BACKGROUND}"
    "while len(acks) < self.majority:\n    await asyncio.sleep(0)",
    "a queue": f"acks = asyncio.Queue()\nacknowledge = acks.put_nowait\n{IN_BACKGROUND}"
    "for _ in range(self.majority):\n    await acks.get()",
    "an event": "acks, done = [], asyncio.Event()\n"
    "acknowledge = lambda node: acks.append(node) or len(acks) < self.majority or done.set()\n"
    f"{IN_BACKGROUND}await done.wait()",
    "measures": f"start = time.perf_counter()\nawait {QUORUM}\nassert time.perf_counter() > start\n"
    "print(datetime.datetime.now().isoformat(), hashlib.sha256(b'').hexdigest(), file=sys.stderr)",
}


@pytest.mark.parametrize("name", RIGHT_STORES)
@pytest.mark.usefixtures("few_runs")
def test_a_harmless_habit_passes(name: str) -> None:
    assert outcomes(with_store(RIGHT_STORES[name], IMPORTS), ALL_FAULTS) == ["ok"]


@pytest.mark.usefixtures("few_runs")
def test_ids_and_dates_can_be_sent_and_stored() -> None:
    stamp = "(self.name, uuid.uuid4(), datetime.datetime.now() + datetime.timedelta(days=1), datetime.date.today())"
    source = IMPORTS + ABD.replace("self.name", stamp).replace('(0, "")', "(0,)")
    assert outcomes(source, ALL_FAULTS) == ["ok"]


def test_sleeping_is_no_way_to_wait_for_a_write() -> None:
    source = with_store(f"self.broadcast({PUT})\nawait asyncio.sleep(60)", IMPORTS)
    report = report_on(source, "writing-back")
    assert report.word == "violated" and "Ada wakes up" in str(report)
    assert report.recording


def test_a_write_cannot_pass_for_done_after_wait_for_has_given_up() -> None:
    source = with_store(
        f"try:\n    await asyncio.wait_for({QUORUM}, 1)\nexcept asyncio.TimeoutError:\n    pass", IMPORTS
    )
    check = "Check('one', ['A write x apple', 'B read x'], faults={}, steps=4000)"
    assert outcomes(source, check.format([])) == ["ok"]
    assert outcomes(source, check.format(["timeout"])) == ["exercise.read.stale"]


def _sleeps_before_storing(guard: str) -> str:
    body = f"{guard}:\n    if version > self.disk.get(key, EMPTY)[0]:\n"
    body += "        await asyncio.sleep(0.01)\n        self.disk[key] = version, value\n"
    source = ABD.replace(STORES, indent(body, " " * 8)).replace("def on_put", "async def on_put")
    return IMPORTS + source


def test_other_handlers_run_during_a_sleep_unless_there_is_a_lock(monkeypatch: pytest.MonkeyPatch) -> None:
    check = "Check('two', ['A write x apple', 'B write x pear', 'C read x', 'C read x'], nodes=1, steps=2000)"
    assert outcomes(_sleeps_before_storing("async with vars(self).setdefault('lock', asyncio.Lock())"), check) == ["ok"]
    # Without random runs, the search of every order has to find it.
    monkeypatch.setattr("engine.lab.search.examine.RUNS_MIN", 0)
    check = "Check('late', ['A write x apple', 'A write x pear', 'B read x'], nodes=1, faults=['duplicate'])"
    [result] = investigate(_sleeps_before_storing("if True"), exercise_with(check)).results
    assert (result.word, result.runs) == ("violated", 0)


def test_a_canceled_task_runs_its_finally() -> None:
    store = f"""\
lock = asyncio.Lock()
async def hold():
    await lock.acquire()
    try:
        await asyncio.Event().wait()
    finally:
        lock.release()
task = asyncio.create_task(hold())
await {QUORUM}
task.cancel()
await lock.acquire()"""
    assert outcomes(with_store(store, IMPORTS), "Check('one', ['A write x apple'], steps=1000)") == ["ok"]


@pytest.mark.usefixtures("few_runs")
def test_a_cache_belongs_to_one_process() -> None:
    pure = "@functools.cache\ndef half(count):\n    return count // 2\n"
    assert outcomes(IMPORTS + pure + ABD.replace("self.majority", "half(len(self.nodes)) + 1"), ALL_FAULTS) == ["ok"]
    as_storage = "@functools.lru_cache\ndef data():\n    return {}\n" + solution("one-node").replace(
        "self.disk", "data()"
    )
    check = "Check('one', ['A write x apple', 'B read x'], nodes=1, faults={}, steps=1000)"
    assert outcomes(IMPORTS + as_storage, check.format([])) == ["ok"]
    assert outcomes(IMPORTS + as_storage, check.format(["restart"])) == ["exercise.read.stale"]


@pytest.mark.parametrize("clock", ["time.time()", "time.monotonic_ns()", "datetime.datetime.now().timestamp()"])
def test_timestamps_only_order_the_writes_of_one_client(clock: str) -> None:
    source = IMPORTS + ABD.replace("version[0] + 1", clock)
    check = "Check('turns', ['A write x apple', '{} write x pear', 'C read x'], overlap='none', steps=1000)"
    assert outcomes(source, check.format("A")) == ["ok"]
    findings = investigate(source, exercise_with(check.format("B")))
    assert findings.charts[0].why[-1].code == "exercise.chart.clocks"


# Luck


@pytest.mark.parametrize(
    ("tie_breaker", "word"),
    [
        ("random.randint(0, 10**9)", "violated"),
        ("secrets.token_hex(2)", "violated"),
        ("uuid.uuid4()", "ok"),
    ],
)
def test_two_clients_can_draw_the_same_number_unless_it_is_as_long_as_a_uuid(tie_breaker: str, word: str) -> None:
    source = IMPORTS + ABD.replace("self.name", tie_breaker).replace('(0, "")', "(0,)")
    findings = investigate(source, exercise_with(TWO_WRITERS))
    assert findings.word == word
    if findings.charts:
        assert findings.charts[0].why[-1].code == "exercise.chart.bad_luck"


@pytest.mark.parametrize("condition", ["random.random() < 0.99999", "random.randrange(100_000)"])
def test_a_rare_branch_is_tried(condition: str) -> None:
    source = with_store(f"if {condition}:\n    await {QUORUM}", IMPORTS)
    assert outcomes(source, "Check('one', ['A write x apple', 'B read x'], steps=4000)") == ["exercise.read.stale"]


def test_bad_luck_is_not_blamed_for_another_bug() -> None:
    source = with_store(f"random.random()\nawait self.quorum({PUT}, 1)", IMPORTS)
    for name in "ab":
        findings = investigate(source, exercise_with(f"Check('{name}', ['A write x apple', 'B read x'])"))
        assert findings.failed and findings.failed.run and not findings.failed.run.had_bad_luck


def test_bad_luck_ends() -> None:
    for seed in range(20):
        generator = Environment(seed, "A", is_unlucky=True).random
        flips = [generator.choice("ab") for _ in range(1000)]
        assert 400 < flips.count("a") < 600


def _gossip(on_timer: str) -> str:
    source = solution("gossip", GOSSIP, indent(on_timer, " " * 8) + "\n")
    counts = "        self.rounds = getattr(self, 'rounds', 0) + 1 if self.disk else 0\n"
    return IMPORTS + source.replace("def on_timer(self):\n", f"def on_timer(self):\n{counts}")


TO_ALL = "[self.send(peer, Share(self.disk)) for peer in self.peers]"
TO_ANY = "self.send(random.choice(self.peers), Share(self.disk))"


@pytest.mark.parametrize(
    ("on_timer", "faults", "word"),
    [
        (TO_ANY, ["loss"], "ok"),
        (f"if random.random() < 0.2:\n    {TO_ALL}", ["loss"], "ok"),
        (
            "while (peer := random.choice(self.nodes)) == self.name:\n    pass\nself.send(peer, Share(self.disk))",
            [],
            "ok",
        ),
        (f"if 0 < self.rounds < 30:\n    {TO_ANY}", [], "exercise.problem.diverged"),
        (f"if 0 < self.rounds < 5:\n    {TO_ALL}", [], "ok"),
        (f"if 0 < self.rounds < 5:\n    {TO_ALL}", ["loss"], "exercise.problem.diverged"),
    ],
)
def test_gossip_has_to_outlast_bad_luck(on_timer: str, faults: list[str], word: str) -> None:
    check = f"Check('one', ['A write x apple'], faults={faults}, faults_max=20, may_wait=['write'], steps=4000)"
    assert outcomes(_gossip(on_timer), check, 'GOAL = "convergence"') == [word]
