"""Measure how long the requests to a large class delay the hand-ins of another one.

Each route gets a new server, which hasn't loaded the class. Its request is sent many times in parallel, and then as
often in a row. The commands share a server, and so do the socket events.
"""

import argparse
import multiprocessing
import re
import shutil
import statistics
import tempfile
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures import Executor, ProcessPoolExecutor, ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager
from functools import partial
from itertools import count, cycle, islice
from pathlib import Path
from typing import Any, TypeAlias

import msgspec
import psutil
import requests
from msgspec import structs
from sqlalchemy import insert, select

from tests.bench.measuring import cpu_s
from tests.support.assignments import CHAPTER, LESSON, log_proof, now_ms, puzzle
from tests.support.classroom import Person
from tests.support.routes import FullClass, FullSite, class_commands, reaches_a_class
from tests.support.server import ANSWER_WITHIN_S, Server
from tests.support.services import Postgres
from webapp.app import FEATURES
from webapp.classroom.model import events
from webapp.classroom.model.chapters import BUILT_IN
from webapp.classroom.model.commands import MEMBERS_MAX
from webapp.classroom.people.admission import new_token_id
from webapp.rooms.registry import new_id
from webapp.runs.replay import pack
from webapp.runs.scenarios import row_of
from webapp.settings import from_environment
from webapp.store import tables
from webapp.store.log_store import ClassEntry, Entry
from webapp.store.opening import open_database
from webapp.store.sql_store import SqlClassStore, SqlLogStore

DELAY_MAX_S = 0.3
PAUSE_S = 0.02
# This process would fall behind with the frames for more connections.
SOCKETS = 10

CODE = "def on_put(self, message):\n    self.values[message.key] = message.value\n" * 20
WRITE = {"type": "write", "client": "A", "key": "x", "value": "plum"}
# Other requests need what these end, so they come last, in this order.
ENDING = ["end_live", "delete_chapter", "restore_chapter", "replace_link"]
DELETING = ["DELETE /classes/<class_id>/members/<member>", "DELETE /classes/<class_id>"]

Send: TypeAlias = Callable[[int], str]
"""Sends the request with this number, and returns "ok" or why it was refused."""


def term(members: list[str]) -> Iterator[events.Event]:
    """Yield the events of a class in which everyone comes to each lecture, and hands in everything."""
    for member in members[1:]:
        yield events.MemberJoined(member, f"Student {member}", new_token_id())
        yield events.MemberEdited(member, f"Student {member}", f"ID-{member}")
    for name, chapter in cycle(BUILT_IN.items()):
        yield from map(events.Attended, members)
        yield from (events.MemberPlaced(member, new_id()) for member in members)
        for _ in range(4):
            yield events.QuestionAsked(("A", "B"), "Is it OK?", right=0)
            yield from (events.Voted(member, place % 2) for place, member in enumerate(members))
            yield events.QuestionAdvanced("answered")
        items = [item for item in chapter.items if item.can_be_assigned]
        yield events.Assigned(name, now_ms() + 3_600_000, keys=tuple(item.key for item in items))
        for item in items:
            outcome, answer = ("self_reported", CODE) if item.kind == "exercise" else ("solved", "")
            for member in members:
                yield events.HandedIn(member, name, item.key, now_ms(), new_id(), outcome, answer)


def enlarge(server: Server, large: FullClass, event_count: int) -> None:
    """Store a term in the database of a server that has stopped."""
    with closing(open_database(from_environment(server.environment), create=False)) as database:
        length = SqlClassStore(SqlLogStore(database)).class_length(large.known.id)
        [stage] = database.fetch_all(select(tables.rooms).where(tables.rooms.c.id == large.stage))
        members = [f"m{number + 1}" for number in range(MEMBERS_MAX)]
        write = msgspec.json.encode(WRITE).decode()
        class_log, rooms, room_logs = [], [], []
        for seq, event in enumerate(islice(term(members), event_count - length), length + 1):
            actor = getattr(event, "member", "teacher")
            entry = ClassEntry(seq, now_ms(), actor, stage.id, 0, msgspec.json.encode(event).decode())
            class_log.append(structs.asdict(entry) | {"class": large.known.id})
            if isinstance(event, events.MemberPlaced):
                rooms.append(stage._asdict() | {"id": event.room, "root": event.room})
                writes = (Entry(number, 50_000 * number, actor, write) for number in range(1, 6))
                room_logs += (structs.asdict(written) | {"room": event.room} for written in writes)
        with database.connect() as connection:
            for table, rows in ((tables.class_log, class_log), (tables.rooms, rooms), (tables.log, room_logs)):
                # With RETURNING, SQLAlchemy inserts many rows in one statement.
                connection.execute(insert(table).returning(*table.primary_key), rows)


def timed_hand_in(url: str, token: str, proof: object, pid: int) -> tuple[float, float]:
    """Return the seconds that a hand-in takes, and the server's processor time in the meantime."""
    server, headers = psutil.Process(pid), {"Authorization": f"Bearer {token}"}
    began_s, cpu_before_s = time.monotonic(), cpu_s(server)
    answer = requests.post(url, json={"proof": proof}, headers=headers, timeout=ANSWER_WITHIN_S)
    assert answer.ok, answer.text
    assert answer.json()["result"]["points"] == 1
    return time.monotonic() - began_s, cpu_s(server) - cpu_before_s


def outcome_of(answer: requests.Response) -> str:
    if answer.ok:
        return "ok"
    return answer.json()["error"]["code"] if "json" in answer.headers["content-type"] else str(answer.status_code)


class Benchmark:
    """Two classes. The small one hands in from the process ``timer``, so that this one's threads can't delay it."""

    def __init__(self, args: argparse.Namespace, folder: Path, postgres: Postgres | None, timer: Executor) -> None:
        self.args = args
        self.site = FullSite(folder)
        self.delays_s: dict[str, float] = {}
        self._postgres = postgres
        self._timer = timer
        self._copies = count()
        self._proof = log_proof(*puzzle())
        self._usual_s = 0.0
        database = {"DATABASE_URL": postgres.create("original")} if postgres else {}
        with Server(folder / "original", **self.site.settings, **database) as self.server:
            self.large = FullClass(self.site, self.server, self.site.sign_up("Grace"))
            self.small = FullClass(self.site, self.server, self.site.sign_up("Leslie"))
            self._students = cycle([self.small.known.join(f"Student {number}") for number in range(100)])
        enlarge(self.server, self.large, args.events)

    @contextmanager
    def new_server(self, *, has_lti: bool = False) -> Iterator[None]:
        """Serve a copy of the data. A server without LTI starts sooner."""
        settings = self.site.settings | ({} if has_lti else {"QUORUMSCOPE_LTI": ""})
        with tempfile.TemporaryDirectory() as folder:
            if self._postgres:
                settings["DATABASE_URL"] = self._postgres.create(f"copy{next(self._copies)}", template="original")
            else:
                shutil.copytree(self.site.folder / "original", folder, dirs_exist_ok=True)
            with Server(Path(folder), **settings) as self.server:
                self._usual_s = statistics.median(self._hand_in()[0] for _ in range(5))
                yield
                self.server.kill()
        assert "Traceback" not in self.server.errors, self.server.errors

    def _hand_in(self) -> tuple[float, float]:
        url = f"{self.server.address}classes/{self.small.known.id}/assignments/{CHAPTER}/{LESSON}"
        return self._timer.submit(timed_hand_in, url, next(self._students), self._proof, self.server.pid).result()

    def measure(self, name: str, send: Send, *, may_cut_off: bool = False) -> Counter[str]:
        """Hand in while a request is repeated. Print the longest delay, and return the requests' outcomes."""
        times, outcomes = self.args.times, list[str]()
        together = threading.Barrier(times)

        def at_once(number: int) -> None:
            together.wait()
            outcomes.append(send(number))

        def repeat() -> None:
            list(threads.map(at_once, range(times)))
            if not self.args.short:
                outcomes.extend(map(send, range(times, 2 * times)))

        with ThreadPoolExecutor(times + 1) as threads:
            sending, end_s = threads.submit(repeat), time.monotonic() + self.args.seconds
            timed = [self._hand_in()]
            while not sending.done():
                if "ok" not in outcomes:
                    end_s = time.monotonic() + self.args.seconds
                elif may_cut_off and time.monotonic() > end_s:
                    self.server.kill()
                    break
                time.sleep(PAUSE_S)
                timed.append(self._hand_in())
            else:
                sending.result()
        took_s, busy_s = map(max, zip(*timed, strict=True))
        self.delays_s[name] = delay_s = max(0, took_s - self._usual_s)
        answers = ", ".join(f"{number} {outcome}" for outcome, number in Counter(outcomes).items())
        print(f"{delay_s:7.2f} {busy_s:7.2f} {len(timed):8}  {name}: {answers}", flush=True)
        return Counter(outcomes)

    def route(self, route: str) -> None:
        if "<content_id>" in route:
            # A new server has no overlay, because it isn't stored.
            shown = self.large.send("POST /classes/<class_id>/overlays", self.large.known.token)
            self.large.overlay = shown.json()["id"]
        if route.startswith("GET"):
            # A new process first has to compile a page's templates, whatever the class.
            self.small.send(route, self.small.token_for(route), cookies=self.small.session)
        elif "/lti" in route:
            self.site.teacher_page(self.small.known.id)
        send = self._join_as_staff(route) if route.endswith("/lti/student") else partial(self._request, route)
        outcomes = self.measure(route, send, may_cut_off=not self.args.short)
        # A class's room has no public page.
        assert outcomes["ok"] or re.search("<(room|run)_id>", route), f"{route} needs a valid request"

    def _join_as_staff(self, route: str) -> Send:
        """Make room for a learner who has also been staff. Their form works once."""
        known = self.large.known
        known.do("remove_members", members=[f"m{MEMBERS_MAX}"])
        self.site.teacher_page(known.id, user="staff").connect(known.token)
        _, fields = self.site.teacher_page(known.id, "Learner", "staff").forms[0]
        return lambda _: outcome_of(self.large.send(route, "", data=fields))

    def _request(self, route: str, number: int) -> str:
        options: dict[str, Any] = {"cookies": self.large.session}
        if re.match("POST .*/lti(/launch)?$", route):
            options = self.site.launch(self.large.known.id, "Instructor")
        if route.endswith("/lti/teacher"):
            _, fields = self.site.teacher_page(self.large.known.id).forms[0]
            options = {"data": fields | {"link": self.large.known.token}}
        return outcome_of(self.large.send(route, self.large.token_for(route), f"m{number + 10}", **options))

    def commands(self, kinds: list[str]) -> None:
        def send(kind: str, fields: dict[str, Any], _number: int) -> str:
            body, token = {"command": {"type": kind, **fields}}, self.large.token_for(kind)
            return outcome_of(self.large.send("POST /classes/<class_id>/commands", token, json=body))

        for kind in kinds:
            self.measure(f"command {kind}", partial(send, kind, class_commands()[kind]))

    def socket_events(self) -> None:
        room = {"room": self.large.stage}
        arguments: dict[str, object] = {
            "enter": {"token": self.large.known.token},
            "class": {"command": {"type": "rename_class", "title": "Mine"}},
            "join": room,
            "peek": room,
            "seen": {"epoch": "", "number": 0},
            "rename": room | {"name": "Mine"},
            "command": {"command": WRITE},
            "fork": {"at_us": 0},
            "copy": room,
            "unpack": {"packed": pack(row_of("five-nodes", 1, 0), [])},
            "lesson": {"slug": self.large.slug, "step": "puzzle"},
            "start_over": {},
            "rewind": {"at_us": 0, "running": True},
        }
        others = {event: {} for feature in FEATURES for event in feature.requests if event not in arguments}
        self._emit("event", arguments | others)

    def lesson_without_token(self) -> None:
        self._emit("a stranger's event", {"lesson": {"slug": self.large.slug, "step": "puzzle"}})

    def _emit(self, label: str, arguments: dict[str, Any]) -> None:
        def send(event: str, number: int) -> str:
            # Otherwise, a connection's heartbeat would wait behind all of its requests.
            with turns[number % SOCKETS]:
                answer = people[number % SOCKETS].ask(event, arguments[event])
            return answer["error"]["code"] if "error" in answer else "ok"

        turns = [threading.Lock() for _ in range(SOCKETS)]
        with ExitStack() as stack:
            people = [stack.enter_context(closing(Person(self.server))) for _ in range(min(self.args.times, SOCKETS))]
            for event in arguments:
                assert self.measure(f"{label} {event}", partial(send, event))["ok"], f"{event} needs valid arguments"

    def run(self) -> None:
        routes = sorted(filter(reaches_a_class, self.site.routes().difference(DELETING)))
        kinds = [kind for kind in class_commands() if kind not in ENDING]
        parts: dict[str, Callable[[], None]] = {route: partial(self.route, route) for route in routes}
        parts |= {"stranger": self.lesson_without_token, "events": self.socket_events}
        parts["commands"] = partial(self.commands, kinds if self.args.short else kinds + ENDING)
        parts |= {route: partial(self.route, route) for route in DELETING}
        chosen = [name for name in parts if re.search(self.args.only, name)]
        print("The longest delay of a hand-in, and the server's most processor time during one, in seconds:")
        print("  delay    busy hand-ins  request: answers")
        for names in [chosen] if self.args.short else [[name] for name in chosen]:
            with self.new_server(has_lti=any("/lti" in name for name in names)):
                for name in names:
                    parts[name]()


def main() -> None:
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument("--events", type=int, default=100_000, help="the size of the large class [100000]")
    options.add_argument("--times", type=int, default=100, help="how often to send each request [100]")
    options.add_argument(
        "--seconds", type=float, default=20, help="how long a route goes on after its first answer [20]"
    )
    options.add_argument("--only", default="", help="a regular expression for routes, stranger, events, or commands")
    options.add_argument("--postgresql", action="store_true", help="use PostgreSQL instead of SQLite")
    options.add_argument("--short", action="store_true", help="only check that the benchmark works, with one server")
    if options.parse_args().short:
        options.set_defaults(times=1, events=15_000)
    args = options.parse_args()
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        postgres = stack.enter_context(Postgres(folder / "postgres")) if args.postgresql else None
        timer = stack.enter_context(ProcessPoolExecutor(1, multiprocessing.get_context("spawn")))
        benchmark = Benchmark(args, folder, postgres, timer)
        benchmark.run()
    too_slow = [name for name, delay_s in benchmark.delays_s.items() if delay_s > DELAY_MAX_S]
    print(f"{len(too_slow)} of {len(benchmark.delays_s)} requests delayed a hand-in by more than {DELAY_MAX_S} s.")
    if too_slow and not args.short:
        raise SystemExit("\n".join(too_slow))


if __name__ == "__main__":
    main()
