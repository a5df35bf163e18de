"""A large class votes at the same moment. Does a slow server lose anyone, and what does a vote cost?

All students come from one address, and watch the class cluster. The server has its default limits. They vote while it
has a whole core, and then while it only has a share of one. The benchmark fails if a connection closes, or if a vote
is missing from the answers, the teacher's tally, or the stored log.

A vote's cost includes the updates that it causes. CPU speed varies from second to second, so only compare figures from
one run: with ``--compare``, other versions work at the same time, on the same core. Their losses are only printed.
Last, it prints what a frame costs: for each viewer of the class cluster, and in sandboxes with one viewer each.
"""

import argparse
import asyncio
import sqlite3
import sys
import tempfile
from collections import Counter
from collections.abc import Awaitable, Iterable
from contextlib import ExitStack, closing, suppress
from functools import partial
from itertools import groupby
from pathlib import Path
from statistics import fmean, median

from msgspec import Struct

from tests.bench.crowd import Crowd, Line, NotAccepted, gathered
from tests.bench.measuring import Spent, cores, spending, start_version, table, throttled
from tests.support.classroom import new_class
from tests.support.server import CONSOLE, Server
from webapp.system import raise_file_limit

CHOICES = 4
SANDBOXES = 40
FRAMES_S = 3
DATABASE = "rooms.sqlite3"

# A page waits for as long as its connection lives. This only ends a benchmark that hangs.
ANSWER_WITHIN_S = 180.0

HEADS = [
    "server",
    "CPU allowed",
    "CPU used",
    "CPU per vote, ms",
    "last answer, s",
    "closed",
    "votes",
    "accepted",
    "in the tally",
    "in the log",
    "memory, MB",
]


class Round(Struct):
    """The votes on one question.

    Attributes:
        spent: Until everyone has seen the final count.
        answering: Until the last vote was answered.
        closed: All connections that have closed so far.
    """

    share: float
    spent: Spent
    answering: Spent
    closed: int
    votes: int
    accepted: int
    tallied: int
    stored: int

    @property
    def vote_ms(self) -> float:
        return self.spent.server_ms / max(1, self.stored)

    @property
    def has_losses(self) -> bool:
        return self.closed > 0 or {self.accepted, self.tallied, self.stored} != {self.votes}


class Lecture:
    """A live class on its own server."""

    def __init__(self, name: str, server: Server) -> None:
        self.name = name
        self.server = server
        self.crowd = Crowd(server.address, answer_within_s=ANSWER_WITHIN_S, needs_pings=True)
        self.rounds: list[Round] = []
        self.frames_us: dict[str, list[float]] = {"class": [], "sandboxes": []}

    async def begin(self, size: int) -> None:
        """Let the students join the class, connect, and enter the class cluster."""
        taught = new_class(self.server)
        taught.go_live()
        self.teacher = await self.crowd.member(taught.token)

        async def join(number: int) -> Line:
            token = await asyncio.to_thread(taught.join, f"Student {number}")
            return await self.crowd.member(token)

        async with spending(self.server.pid) as spent:
            self.students: list[Line] = await gathered(size, join)
        self.join_ms = spent.server_ms / size
        self.learners: list[Line] = []

    async def _open_sandbox(self, seed: int) -> Line:
        line = await self.crowd.line()
        await line.switch_room("open", seed=seed)
        return line

    async def measure_frames(self) -> None:
        """Let the teacher write for a while, and then the learners in their sandboxes."""
        self.learners = self.learners or await gathered(SANDBOXES, self._open_sandbox)
        for name, actors, viewers, pause_s in (
            ("class", [self.teacher], self.students, 0.25),
            ("sandboxes", self.learners, self.learners, 0.5),
        ):
            frames_before = sum(line.frames for line in viewers)
            async with spending(self.server.pid) as spent:
                for number in range(round(FRAMES_S / pause_s)):
                    await asyncio.gather(
                        *(line.does("write", client="A", key="x", value=str(number)) for line in actors)
                    )
                    await asyncio.sleep(pause_s)
                # Until the last write has arrived.
                await asyncio.sleep(FRAMES_S)
            frames = sum(line.frames for line in viewers) - frames_before
            self.frames_us[name].append(1_000 * spent.server_ms / frames)

    async def hold_vote(self, share: float) -> None:
        """Ask a question, and let everyone answer while the server has this share of a core."""
        await self.teacher.must("class", command={"type": "ask_question", "text": "Which one?"})
        number = len(self.rounds) + 1
        await self._until_everyone_sees(number, votes=0)
        await self.teacher.until(lambda: self._tally().total() == 0)
        choices = {student: place % CHOICES for place, student in enumerate(self.students)}
        stored_before = self._stored()

        with throttled(self.server.pid, share):
            async with spending(self.server.pid) as spent:
                votes = [_vote(student, number, choice) for student, choice in choices.items()]
                async with spending(self.server.pid) as answering:
                    answers = await asyncio.gather(*votes)
                accepted = sum(answers)
                await self._until_everyone_sees(number, accepted)
                with suppress(ConnectionError, TimeoutError):
                    await self.teacher.until(lambda: self._tally().total() >= accepted)

        # A vote for the wrong choice doesn't count.
        cast = Counter(choices.values())
        tallied = cast & self._tally()
        stored = cast & (self._stored() - stored_before)
        closed = sum(line.is_closed for line in (self.teacher, *self.students))
        self.rounds.append(
            Round(share, spent, answering, closed, len(choices), accepted, tallied.total(), stored.total())
        )
        await self.teacher.must("class", command={"type": "advance_question", "phase": "closed"})

    async def _until_everyone_sees(self, number: int, votes: int) -> None:
        """Wait until all connected students see this question with at least this many votes."""

        def sees(student: Line) -> bool:
            poll = student.latest("class")["poll"]
            return poll is not None and poll["number"] == number and poll["votes"] >= votes

        for student in self.students:
            with suppress(ConnectionError):
                await student.until(partial(sees, student))

    def _tally(self) -> Counter[int]:
        """Return the votes for each choice that the teacher sees."""
        tally = self.teacher.latest("roster")["tally"]
        return Counter(dict(enumerate(tally["counts"]))) if tally else Counter()

    def _stored(self) -> Counter[int]:
        """Return the votes for each choice in the class's log, for all questions together."""
        query = "SELECT json_extract(event, '$.choice') FROM class_log WHERE json_extract(event, '$.type') = 'voted'"
        with closing(sqlite3.connect(self.server.data_dir / DATABASE)) as database:
            return Counter(choice for (choice,) in database.execute(query))

    def rows(self) -> list[list[object]]:
        """Return a row for each share of a core. Costs are means, so that rare work counts too. Votes are sums."""
        rows: list[list[object]] = []
        for share, same_share in groupby(self.rounds, key=lambda result: result.share):
            results = list(same_share)
            votes_ms = [result.vote_ms for result in results]
            row: list[object] = [
                self.name,
                f"{share:.0%}",
                f"{median(result.answering.server for result in results):.0f}%",
                f"{fmean(votes_ms):.2f} ({min(votes_ms):.2f} to {max(votes_ms):.2f})",
                f"{median(result.answering.seconds for result in results):.1f}",
                results[-1].closed,
                sum(result.votes for result in results),
                sum(result.accepted for result in results),
                sum(result.tallied for result in results),
                sum(result.stored for result in results),
                f"{results[-1].spent.server_mb:.0f}",
            ]
            rows.append(row)
        return rows

    def end(self) -> None:
        for line in (self.teacher, *self.students, *self.learners):
            line.drop()


async def _vote(student: Line, number: int, choice: int) -> bool:
    """Return True if the server accepts a vote."""
    try:
        await student.must("class", command={"type": "vote", "number": number, "choice": choice})
    except ConnectionError, NotAccepted, TimeoutError:
        return False
    return True


async def _together(rounds: Iterable[Awaitable[None]]) -> None:
    async def unless_closed(one_round: Awaitable[None]) -> None:
        # Without its teacher, a lecture has no more rounds.
        with suppress(ConnectionError):
            await one_round

    await asyncio.gather(*map(unless_closed, rounds))


async def run(lectures: list[Lecture], args: argparse.Namespace) -> None:
    for lecture in lectures:
        await lecture.begin(args.students)
        print(f"{lecture.name}: {args.students} students joined, with {lecture.join_ms:.1f} ms of CPU each", flush=True)
    for share in (1.0, args.share):
        for _ in range(args.rounds):
            await _together(lecture.hold_vote(share) for lecture in lectures)
    for _ in range(args.rounds):
        await _together(lecture.measure_frames() for lecture in lectures)
    for lecture in lectures:
        lecture.end()


def main() -> None:
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument("--students", type=int, default=490, help="how many vote [490]")
    options.add_argument("--share", type=float, default=0.25, help="the slow server's share of a core [0.25]")
    options.add_argument("--rounds", type=int, default=5, help="the number of questions at each speed [5]")
    options.add_argument("--compare", nargs="+", default=[], metavar="COMMAND", help="other versions' quorumscope")
    options.add_argument("--short", action="store_true", help="a smaller class, and one question at each speed")
    if options.parse_args().short:
        options.set_defaults(students=150, rounds=1)
    args = options.parse_args()

    commands = {"this checkout": str(CONSOLE)} | {command: command for command in args.compare}
    raise_file_limit(2 * args.students * len(commands))
    with ExitStack() as stack:
        lectures = []
        for name, command in commands.items():
            data = Path(stack.enter_context(tempfile.TemporaryDirectory()))
            server = stack.enter_context(start_version(command, data))
            lectures.append(Lecture(name, server))
        asyncio.run(run(lectures, args))

    print(table(HEADS, [row for lecture in lectures for row in lecture.rows()]))
    for lecture in lectures:
        costs = [
            f"{name} {fmean(us):.1f} ({min(us):.0f} to {max(us):.0f})" for name, us in lecture.frames_us.items() if us
        ]
        print(f"CPU per frame, µs, {lecture.name}: {', '.join(costs)}")
    own = lectures[0]
    print(f"Requests that this checkout asked to repeat: {own.crowd.waits}; {cores()}")
    has_ended_early = len(own.rounds) < 2 * args.rounds
    if has_ended_early or any(result.has_losses for result in own.rounds):
        sys.exit("This checkout lost connections or votes.")


if __name__ == "__main__":
    main()
