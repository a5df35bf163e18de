"""The tasks, locks, events, and queues of the lab's asyncio."""

from textwrap import indent

import pytest

from engine.lab.runtime.api import Failed
from engine.lab.runtime.data import Mistake, Payload
from engine.lab.runtime.process import Event, Process
from engine.lab.runtime.program import Program

pytestmark = pytest.mark.slow

PROTOCOL = """\
import asyncio
from quorumscope.lab import Client, Failed, Node
async def inverse(number):
    if not number:
        raise Failed
    return 1 / number
class Idle(Node):
    pass
class Reader(Client):
    async def write(self, key, value):
        pass
    async def read(self, key):
        self.seen = []
        see = self.seen.append
"""


def seen_by(code: str) -> list[object]:
    process = Process(Program(PROTOCOL + indent(code, " " * 8)), "A", ("n1",))
    process.step(Event("invoke", "A", "A", 0, Payload(("read", "x"))))
    return vars(process.actor)["seen"]


@pytest.mark.parametrize(
    ("code", "seen"),
    [
        (
            "lock = asyncio.Lock()\nfor _ in 'ab':\n async with lock: see(lock.locked())\n see(lock.locked())",
            [True, False] * 2,
        ),
        ("permits = asyncio.Semaphore(2)\nfor _ in 'abc': see(await permits.acquire())", [True, True]),
        ("flag = asyncio.Event(); flag.set(); see(await flag.wait()); flag.clear(); see(flag.is_set())", [True, False]),
        ("flag = asyncio.Event(); see(await flag.wait())", []),
        (
            "flag = asyncio.Event()\nasync def blink(): flag.set(); flag.clear()\n"
            "see(await asyncio.gather(flag.wait(), blink()))",
            [[True, None]],
        ),
        ("queue = asyncio.Queue(); see(await asyncio.gather(queue.get(), queue.put(5)))", [[5, None]]),
        (
            "queue = asyncio.Queue(); queue.put_nowait(5); see((queue.maxsize, queue.qsize(), queue.empty()))",
            [(0, 1, False)],
        ),
        (
            "for result in await asyncio.gather(inverse(0), inverse(2), return_exceptions=True): see(type(result))",
            [Failed, float],
        ),
        ("try: await asyncio.gather(inverse('a'), inverse('b'))\nexcept TypeError: see(1)", [1]),
        ("see(type(*await asyncio.gather(inverse('a'), return_exceptions=True)))", [TypeError]),
        ("try: await asyncio.gather(asyncio.Event().wait(), inverse(0))\nexcept Failed: see(1)", [1]),
        (
            "for task in asyncio.as_completed([asyncio.Event().wait(), inverse(2), inverse(1)]): see(await task)",
            [0.5, 1],
        ),
        ("see(await asyncio.wait_for(asyncio.ensure_future(inverse(2)), 1))", [0.5]),
        ("see(hasattr(asyncio.Lock(), '_private'))", [False]),
    ],
)
def test_what_code_sees_until_it_has_to_wait(code: str, seen: list[object]) -> None:
    assert seen_by(code) == seen


def test_a_missing_method_is_named() -> None:
    with pytest.raises(Mistake) as mistake:
        seen_by("asyncio.Queue().join()")
    assert (mistake.value.code, mistake.value.facts) == ("unsupported", {"name": "asyncio.Queue.join"})


@pytest.mark.parametrize("code", ["await asyncio.gather(inverse('a'))", "asyncio.gather(inverse('a'))"])
def test_an_error_in_gather_that_nothing_catches_is_a_mistake(code: str) -> None:
    with pytest.raises(Mistake) as mistake:
        seen_by(code)
    assert "TypeError" in str(mistake.value.facts)
