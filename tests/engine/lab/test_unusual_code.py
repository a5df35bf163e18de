"""Unusual code gets the verdict that it deserves."""

import gc
from textwrap import indent

import pytest

from engine.lab.findings import investigate
from engine.lab.runtime.data import Payload
from engine.lab.runtime.process import Event, Process
from engine.lab.runtime.program import Program
from tests.support.lab_protocols import ABD, FAST_READS, exercise_with, outcomes, solution, with_store
from webapp.lab.feedback import report_on

pytestmark = pytest.mark.slow

GET = "        return self.disk.get(key)\n"
READ = '        return await self.ask("n1", Get(key))\n'
GOSSIP = "        for peer in self.peers:\n            self.send(peer, Share(self.disk))\n"
NODES = ("n1", "n2", "n3")


def _protocol(node: str, client: str = "pass") -> str:
    return (
        "from quorumscope.lab import *\nclass Do(Message):\n    what: str\n"
        f"class Replica(Node):\n{indent(node, '    ')}\nclass Shopper(Client):\n{indent(client, '    ')}\n"
    )


def _after(program: Program, *requests: str) -> Process:
    process = Process(program, "n1", NODES, is_comparable=True)
    for what in requests:
        process.step(Event("request", "A", "n1", 1, Payload(program._globals["Do"](what))))
    return process


@pytest.mark.parametrize(
    ("top", "use"),
    [
        ("def make():\n    data = []\n    return lambda: data\nget = make()", "get().append(1)"),
        ("from functools import cache\n@cache\ndef get(data=[]):\n    data.append(1)", "get()"),
        ("from itertools import count\nclock = count()", "next(clock)"),
        ("def get(*, data=[]):\n    return data", "get().append(1)"),
        ("def get():\n    pass", "get.data = 1"),
        ("data_ = []", "data_.append(1)"),
        ("class Outer:\n    class Inner:\n        data = []", "Outer.Inner.data.append(1)"),
        ("class Box:\n    @staticmethod\n    def get(data=[]):\n        return data", "Box.get().append(1)"),
        ("add = [].append", "add(1)"),
        ("import random\nchance = random.Random(1)", "chance.random()"),
    ],
)
def test_shared_data_is_found_wherever_it_is(top: str, use: str) -> None:
    source = top + "\n" + solution("one-node", GET, f"        {use}\n{GET}")
    assert "all nodes share it" in str(report_on(source, "one-node"))


@pytest.mark.parametrize(
    ("code", "requests", "other_requests"),
    [
        ("self.a = []\nself.b = self.a if what == 'same' else []", ["same"], ["copy"]),
        ("self.a = {} if what == 'plain' else __import__('collections').Counter()", ["plain"], ["counter"]),
        ("self.peers = self.peers[::-1]", [], ["turn"]),
        (
            "if what == 'wait':\n    batch = self.batch = []\n    await self.ask('n2', Do(''))\n    return batch\n"
            "self.batch.append(what)\nself.batch = []",
            ["wait", "apple"],
            ["wait", "pear"],
        ),
    ],
)
def test_processes_that_can_behave_differently_differ(
    code: str, requests: list[str], other_requests: list[str]
) -> None:
    program = Program(_protocol(f"async def on_do(self, what):\n{indent(code, '    ')}"))
    assert _after(program, *requests).fingerprint() != _after(program, *other_requests).fingerprint()


def test_a_crash_runs_no_cleanup() -> None:
    code = "async def on_do(self, what):\n  try:\n    await self.ask('n2', Do(''))\n"
    code += "  finally:\n    self.send('n3', Do(''))"
    process = _after(Program(_protocol(code)), "wait")
    outputs = process.step(Event("restart", "n1", "n1"))
    gc.collect()
    assert not outputs


@pytest.mark.parametrize(
    "read",
    [
        "calls = [self.ask(node, Get(key)) for node in self.nodes]\nreturn await calls[0]",
        "return await (self.ask('n1', Get(key)) if key else self.ask('n1', Get('')))",
        "get = lambda: self.ask('n1', Get(key))\nreturn await get()",
        "from dataclasses import dataclass\n@dataclass(slots=True)\nclass Box:\n    key: str\n"
        "self.box = Box(key)\nreturn await self.ask('n1', Get(key))",
    ],
)
def test_correct_code_passes(read: str) -> None:
    source = solution("one-node", READ, indent(read, " " * 8))
    assert outcomes(source, 'Check("one", ["A write x apple", "B read x"], nodes=1, steps=1000)') == ["ok"]


@pytest.mark.parametrize(
    ("code", "sentence"),
    [
        ("self.disk = []", "has to stay a dict"),
        ("del self.disk", "has to stay a dict"),
        ("raise BaseException('no')", "BaseException: no"),
        ("try:\n    self.send('n9', Get(key))\nexcept:\n    pass", "isn’t a node"),
    ],
)
def test_a_mistake_gets_a_sentence(code: str, sentence: str) -> None:
    assert sentence in str(report_on(solution("one-node", GET, indent(code, " " * 8) + "\n"), "one-node"))


@pytest.mark.parametrize(
    "source",
    [
        solution(
            "gossip",
            GOSSIP,
            "        self.peers = self.peers[::-1]\n        self.send(self.peers[0], Share(self.disk))\n",
        ),
        solution(
            "gossip",
            GOSSIP,
            f"        self.ticks = (getattr(self, 'ticks', 0) + 1) % 8\n"
            f"        if self.ticks:\n            return\n{GOSSIP}",
        ),
        _protocol(
            "def on_do(self, what):\n    self.disk.setdefault('x', {})[what] = True",
            "async def write(self, key, value):\n    await self.quorum(Do(value), 3)",
        ),
    ],
    ids=["takes turns", "every eighth time", "dicts in another order"],
)
def test_other_ways_to_converge_pass(source: str) -> None:
    check = 'Check("two", ["A write x apple", "B write x pear"], steps=2000)'
    assert outcomes(source, check, 'GOAL = "convergence"') == ["ok"]


def test_a_client_can_poll_for_the_work_of_a_timer() -> None:
    source = _protocol(
        "def on_timer(self):\n    self.disk['ticks'] = min(self.disk.get('ticks', 0) + 1, 4)\n"
        "def on_do(self, what):\n    return self.disk.get('ticks')",
        "async def read(self, key):\n    while await self.ask('n1', Do('')) != 4:\n        pass",
    )
    assert outcomes(source, 'Check("polls", ["A read x"], steps=2000)') == ["ok"]


def test_messages_that_multiply_are_unknown_and_never_ok(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("engine.lab.search.examine.STEPS_FOR_RUNS_MIN", 1000)
    source = _protocol(
        "def on_do(self, what):\n    for peer in self.peers:\n        self.send(peer, Do(what))",
        "async def write(self, key, value):\n    await self.ask('n1', Do(value))",
    )
    assert outcomes(source, 'Check("floods", ["A write x apple"], steps=1000)', 'GOAL = "convergence"') == ["unknown"]


_PUT = "Put(key, version, value)"
_ASKS = f"(self.ask(node, {_PUT}) for node in self.nodes)"
_START = "class Replica(Node):\n"
ORDINARY = {
    "fast reads": FAST_READS,
    "a counter": ABD.replace(
        "        return self.disk", "        self.count = getattr(self, 'count', 0) + 1\n        return self.disk"
    ),
    "a defaultdict": "from collections import defaultdict\n"
    + ABD.replace(_START, f"{_START}    def start(self):\n        self.seen = defaultdict(lambda: 0)\n"),
    "a helper that knows its node": "class Helper:\n    def __init__(self, node):\n        self.node = node\n"
    + ABD.replace(_START, f"{_START}    def __init__(self):\n        self.helper = Helper(self), len(self.nodes)\n"),
    "dataclasses as messages": "from dataclasses import dataclass\n"
    + ABD.replace("class Put", "@dataclass\nclass Put"),
    "a timer": ABD.replace(
        _START,
        f"{_START}    def on_timer(self):\n        for key in self.disk:\n"
        "            self.send(random.choice(self.peers), Put(key, *self.disk[key]))\n",
    ).replace("EMPTY =", "import random\nEMPTY ="),
    "retries": with_store(
        f"while True:\n  try:\n    return await self.quorum({_PUT}, self.majority, timeout=True)\n"
        "  except Timeout:\n    pass"
    ),
    "giving up": with_store(f"await self.quorum({_PUT}, self.majority, timeout=True)"),
    "as_completed": with_store(
        f"for _, task in zip(range(self.majority), asyncio.as_completed({_ASKS})):\n    await task", "import asyncio"
    ),
    "wait": with_store(
        f"left = [*map(asyncio.create_task, {_ASKS})]\nwhile len(self.nodes) - len(left) < self.majority:\n"
        "    _, left = await asyncio.wait(left, return_when=asyncio.FIRST_COMPLETED)\n"
        "for task in left:\n    task.cancel()",
        "import asyncio",
    ),
}


@pytest.mark.usefixtures("few_runs")
@pytest.mark.parametrize("name", ORDINARY)
def test_ordinary_python_passes(name: str) -> None:
    small = 'Check("small", ["A write x apple", "B read x"], faults=["timeout"], steps=1000)'
    long = 'LongRuns(faults=["restart", "duplicate", "timeout", "crash"], steps=1000)'
    assert outcomes(ORDINARY[name], f"{small}, {long}") == ["ok", "ok"]


@pytest.mark.parametrize(("targets", "word"), [("self.nodes", "ok"), ("self.nodes[:2]", "exercise.read.stale")])
def test_gather_waits_for_all_of_its_calls_and_no_others(targets: str, word: str) -> None:
    gather = f"asyncio.gather(*(self.ask(node, Put(key, value)) for node in {targets}))"
    source = "import asyncio\n" + solution("write-to-all", "self.quorum(Put(key, value), len(self.nodes))", gather)
    assert outcomes(source, 'Check("turns", ["A write x apple", "B read x"], overlap="none", steps=2000)') == [word]


@pytest.mark.parametrize(
    ("ending", "faults", "word"),
    [
        ("return False", ["timeout"], "ok"),
        ("raise", ["timeout"], "ok"),
        ("return True", ["timeout"], "exercise.read.stale"),
        ("raise Failed", ["timeout"], "exercise.read.failed"),
        ("return False", ["crash"], "exercise.problem.gives_up"),
    ],
)
def test_a_write_that_times_out_can_only_say_that_it_does_not_know(ending: str, faults: list[str], word: str) -> None:
    write = f"try:\n    await self.ask('n1', Put(key, value), timeout=True)\nexcept Timeout:\n    {ending}\n"
    source = solution("one-node", '        await self.ask("n1", Put(key, value))\n', indent(write, " " * 8))
    source = source.replace("Message, Node", "Failed, Message, Node, Timeout")
    operations = ["A write x apple", "B read x"][: 1 + (faults == ["timeout"])]
    assert outcomes(source, f"Check('gives up', {operations}, nodes=1, faults={faults})") == [word]


def test_a_fault_that_does_not_happen_is_no_reason_to_give_up() -> None:
    source = solution("one-node", 'await self.ask("n1", Put(key, value))', "return False")
    assert outcomes(source, "Check('one', ['A write x apple'], nodes=1, faults=['restart'])") == [
        "exercise.problem.gives_up"
    ]


def test_a_call_can_time_out_before_the_next_operation_starts(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("engine.lab.search.examine.RUNS_MIN", 0)
    write = "try:\n    await self.ask('n1', Put(key, value), timeout=True)\nexcept Timeout:\n    return\n"
    source = solution("one-node", '        await self.ask("n1", Put(key, value))\n', indent(write, " " * 8))
    check = "Check('lost', ['A write x apple', 'B read x'], nodes=1, faults=['loss'], may_wait=['read'])"
    findings = investigate(source.replace("Message, Node", "Message, Node, Timeout"), exercise_with(check))
    assert findings.failed and findings.failed.runs == 0


@pytest.mark.parametrize(
    ("node", "true", "false"),
    [
        (
            "def start(self):\n    self.disk = {}\ndef on_do(self, what):\n"
            "    if what:\n        self.disk['x'] = what\n        self.cache = what\n    return self.disk.get('x')",
            "overwrote apple on n1’s disk",
            "never reached",
        ),
        (
            "def on_do(self, what):\n    if what:\n        self.disk['x'] = f'1:{what}'\n    return None",
            "n1 had apple",
            "didn’t store",
        ),
    ],
)
def test_an_explanation_is_true_of_unusual_code(node: str, true: str, false: str) -> None:
    client = "async def write(self, key, value):\n    await self.ask('n1', Do(value))\n"
    client += "async def read(self, key):\n    return await self.ask('n1', Do(''))"
    report = str(report_on(_protocol(node, client), "one-node"))
    assert true in report and false not in report
