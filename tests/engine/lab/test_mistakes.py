"""A mistake in a learner's code gets a sentence and its line."""

import pytest

from tests.support.lab_protocols import solution
from webapp.lab.feedback import report_on

pytestmark = pytest.mark.slow

GET = "        return self.disk.get(key)\n"
PUT = "        self.disk[key] = value\n"
READ = '        return await self.ask("n1", Get(key))\n'
HANDLER = "    def on_get(self, key):\n"
FIRST = "class Get"

WRONG = [
    (GET, "        return self.disk[key]\n", "The code raised KeyError: 'x'.", "self.disk[key]"),
    (GET, "        return self.on_get(key)\n", "RecursionError", "on_get(self, key)"),
    (GET, "        exit()\n", "SystemExit", "exit()"),
    (GET, "        while True:\n            pass\n", "This doesn’t end", "while True"),
    (
        GET,
        "        while 1:\n            try:\n                while 1: pass\n            except: pass\n",
        "end",
        "while",
    ),
    (GET, "        return [n for n in iter(int, 1)]\n", "This doesn’t end", "return"),
    (READ, "        import asyncio\n        await asyncio.gather(1)\n", "can become a task", "gather"),
    (READ, READ.replace("Get(key)", "Get"), "Get isn’t a message", "self.ask"),
    (READ, READ.replace("Get(key)", "Get()"), "TypeError", "self.ask"),
    (READ, READ.replace("n1", "n9"), "'n9' isn’t a node", "self.ask"),
    (READ, "        await self.quorum(Get(key), 2)\n", "can’t wait for 2 replies", "self.quorum"),
    (HANDLER, "    def get(self, key):\n", "needs a method on_get", "self.ask"),
    (HANDLER, "    def on_get(self):\n", "TypeError", "on_get"),
    (HANDLER, f"    seen = []\n{HANDLER}        self.seen.append(key)\n", "“seen” has changed", "seen = []"),
    (HANDLER, "    def on_get(self, key, seen={}):\n        seen[key] = 1\n", "all nodes share it", "seen={}"),
    (HANDLER, f"{HANDLER}        global total\n        total = 1\n", "“total” has changed", "total = 1"),
]
CANNOT_RUN = [
    (READ, READ.replace("await ", ""), "needs “await”", "self.ask"),
    (GET, "        return (\n", "Python can’t read this", "return ("),
    (GET, "        return lambda: 1\n", "can’t be stored or sent", "lambda"),
    (GET, "        return id(self)\n", "You can’t use id()", "id(self)"),
    (PUT, "        self.disk[key] = iter(value)\n", "can’t be stored or sent", "self.disk.get"),
    (FIRST, f"import os.path\n{FIRST}", "You can’t import os.path", "os.path"),
    (HANDLER, f"    async def start(self):\n        pass\n{HANDLER}", "start() can’t be async", "start"),
    ("async def read", "async def get", "needs a method “async def read”", ""),
    ("Replica(Node)", "Replica", "needs a subclass of Node", ""),
    (FIRST, f"import threading\n{FIRST}", "it needs no locks", "import threading"),
    (FIRST, f"from asyncio import Barrier\n{FIRST}", "doesn’t have asyncio.Barrier. From asyncio", "Barrier"),
    (FIRST, f"import asyncio\nLOCK = asyncio.Lock()\n{FIRST}", "would share this asyncio.Lock", "LOCK"),
    (FIRST, f"LIMIT = limit\n{FIRST}", "NameError", "LIMIT"),
    (GET, "        import time\n        time.strftime('')\n", "doesn’t have time.strftime. From time", "strftime"),
]


@pytest.mark.parametrize(
    ("word", "old", "new", "sentence", "line"),
    [*(("violated", *case) for case in WRONG), *(("cannot_run", *case) for case in CANNOT_RUN)],
)
def test_a_mistake_is_explained(word: str, old: str, new: str, sentence: str, line: str) -> None:
    source = solution("one-node", old, new)
    report = report_on(source, "one-node")
    assert report.word == word and report.problem
    assert sentence in str(report)
    assert not report.hint or report.hint.code != "exercise.hint.own"
    assert line in ["", *source.split("\n")][report.problem.line] and bool(line) == bool(report.problem.line)


def test_a_node_and_a_client_never_share_an_object() -> None:
    source = solution("one-node", GET, "        return self.disk.setdefault('list', [])\n")
    source = source.replace(READ, f"        (await self.ask('n1', Get(key))).append(1)\n{READ}")
    assert "Ben read [] from x" in str(report_on(source, "one-node"))


@pytest.mark.parametrize(
    "code", ["print('asked for', key)", "import logging; logging.getLogger().info('asked for %s', key)"]
)
def test_what_the_code_prints_follows_its_step(code: str) -> None:
    report = report_on(solution("one-node", GET, f"        {code}\n"), "one-node")
    assert "n1 prints: asked for x" in str(report).partition("2. Ben starts")[2]
