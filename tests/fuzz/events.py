"""Send socket events to rooms and a class, most of them well-formed, and check what each one does.

The server runs in this process, with a clock and random IDs that only depend on the seed. No event may cause an error
in the server. One that's refused, or that only asks, changes nothing. One that's accepted does what its docstring says.
Viewers always know what the server knows, and the logs give the same rooms and the same class again.
"""

import logging
import random
import secrets
import sqlite3
import tempfile
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import closing, contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
from unittest.mock import patch

import msgspec
from flask_socketio import SocketIOTestClient

from engine import SCENARIOS
from engine.model.commands import Traffic, as_new
from engine.model.outcomes import Refused
from tests.fuzz.frames import ViewerState
from tests.fuzz.packets import FAULTS, WITHOUT_LIMITS, Wrong
from tests.fuzz.requests import OWN_CHAPTER, STUDENT_COMMANDS, RequestMaker
from tests.support.classroom import chapter_of
from tests.support.school import run_job
from tests.support.server import UNLIMITED, create_database
from tests.support.socket_client import socket_client
from tools.socket_events import ALL_REFUSALS
from webapp.app import create_app
from webapp.classroom.model.chapters import ClassChapter
from webapp.classroom.model.events import read_event
from webapp.classroom.model.state import ClassState
from webapp.classroom.people.admission import JoinRequest, MustWait
from webapp.classroom.registry import Classes
from webapp.i18n.text_validation import clean, each_text
from webapp.rooms.registry import Rooms
from webapp.rooms.sockets import RoomSockets, Viewer
from webapp.runs.commands import COMMAND_DECODER, Compare, Pause, RoomCommand, RunClock
from webapp.runs.replay import replay, stream, unpack
from webapp.server.site import Site
from webapp.settings import from_environment
from webapp.store.log_store import Entry, RoomRow

EVENTS_PER_CASE = 400
EVENTS_SHOWN = 8
START_MS = 1_800_000_000_000
# How much real time passes after an event.
PAUSES_S = (0, 0, 0, 0.03, 0.03, 0.3, 1.5)
RECONNECT_CHANCE = 0.015
NEWCOMER_CHANCE = 0.015
# Among all other commands, a class's fast-forward would be too rare. This is for each event of the teacher.
FAST_FORWARD_CHANCE = 0.04
# How often someone's frames are checked after their event, while they're summaries.
SUMMARY_CHECK_CHANCE = 0.1

ROLES = {"Tess": "teacher", "Anna": "student", "Bob": "student", "Wall": "viewer", "Sam": "", "Sue": ""}
WEIGHTS = (7, 3, 2, 1, 5, 2)

ONLY_ASKS = {"resync", "seen", "branches", "peek", "digest"}
JOINS = {"open", "join", "resync", "fork", "rewind", "start_over", "copy", "unpack", "lesson"}
ANYONE_IN_CLASS = {"join", "enter", *ONLY_ASKS}
# The server may add these commands to a new room.
OF_THE_ROOM = (Pause, RunClock, Compare)

# What's stored, without the clocks, which are saved from time to time.
STORED = {
    "the rooms": "SELECT id, name, parent FROM rooms ORDER BY id",
    "the logs of the rooms": "SELECT count(*) FROM log",
    "the log of the class": "SELECT count(*) FROM class_log",
}


@dataclass
class Attendee:
    """A connection. ``role`` is the one that it has entered the class with."""

    name: str
    client: SocketIOTestClient
    viewer: Viewer
    member: str = ""
    role: str = ""
    seen: ViewerState = field(default_factory=ViewerState)


@dataclass
class RoomBefore:
    """The room that a request is about, before that request."""

    row: RoomRow
    entries: list[Entry]

    def until(self, at_us: int | None) -> tuple[int, list[tuple[int, RoomCommand]]]:
        """Return the moment that ``at_us`` means, and the commands until then."""
        moment_us = self.row.clock_us if at_us is None else min(at_us, self.row.clock_us)
        return moment_us, [command for command in _commands(self.entries) if command[0] <= moment_us]


def _commands(entries: Sequence[Entry]) -> list[tuple[int, RoomCommand]]:
    return [(entry.at_us, COMMAND_DECODER.decode(entry.command)) for entry in entries]


def _expect(holds: object, claim: str) -> None:
    if not holds:
        raise Wrong(f"It isn't true that {claim}.")


class LoggedErrors(logging.Handler):
    def __init__(self) -> None:
        super().__init__(logging.ERROR)
        self.texts: list[str] = []

    def emit(self, record: logging.LogRecord) -> None:
        cause = record.exc_info[1] if record.exc_info else record.getMessage()
        self.texts.append(f"The server has an error: {cause!r}\n{self.format(record)[-1500:]}")


class EventFuzz:
    """A site with a class, and its visitors. ``accepted`` counts events and commands by name."""

    def __init__(self, site: Site, database: sqlite3.Connection, seed: int) -> None:
        self.sent: list[str] = []
        self.accepted = Counter[str]()
        self.errors = LoggedErrors()
        self._site = site
        self._database = database
        self._maker = RequestMaker(seed)
        self._rng = self._maker.rng
        self._now_s = 0.0
        self._rooms = site[Rooms]
        self._rooms.clock = lambda: self._now_s
        self._classes = site[Classes]
        self._classes.wall_ms = lambda: START_MS + round(self._now_s * 1000)
        self._classes.run_job = self._classes.live_classes.run_job = run_job
        own_chapter = msgspec.convert(chapter_of({"kind": "sandbox", "name": "riak"}), ClassChapter)
        self._class_id = self._classes.create("Quorums", chapters=[(OWN_CHAPTER, own_chapter)])[0].id
        self._roles_by_token: dict[str, str] = {}
        self._attendees = [
            self._connect(name, self._enroll(name) if ROLES[name] == "student" else "") for name in ROLES
        ]

    @property
    def _state(self) -> ClassState:
        return self._classes.preload(self._class_id).state

    def _enroll(self, name: str) -> str:
        return self._classes.access(self._classes.join(self._class_id, JoinRequest(name))).actor

    def _connect(self, name: str, member: str) -> Attendee:
        client = socket_client(self._site)
        *_, viewer = self._site[RoomSockets].viewers.values()
        return Attendee(name, client, viewer, member)

    def run(self, events: int) -> None:
        """Send this many events. Raises Wrong."""
        teacher = self._attendees[0]
        self._send(teacher, "enter", {"token": self._token_of(teacher)})
        self._send(teacher, "class", {"command": self._maker.any_item()})
        for _ in range(events):
            (attendee,) = self._rng.choices(self._attendees, WEIGHTS)
            if self._rng.random() < RECONNECT_CHANCE:
                self.sent.append(f"{attendee.name} reconnects")
                attendee.client.disconnect()
                self._attendees[self._attendees.index(attendee)] = self._connect(attendee.name, attendee.member)
            elif self._rng.random() < NEWCOMER_CHANCE:
                self._let_someone_join()
            else:
                self._send(attendee, *self._choose(attendee))
            self._pass_time(self._rng.choice(PAUSES_S))
            if attendee.seen.frame.get("is_summary") and self._rng.random() < SUMMARY_CHECK_CHANCE:
                self._check_frames(attendee)
        for attendee in self._attendees:
            self._check_frames(attendee)
            if attendee.viewer.room:
                self._check_replay(attendee.viewer.room)
        self._check_class_log()

    def _let_someone_join(self) -> None:
        """They may have to wait at the door, or claim to be a student who's there already."""
        request = JoinRequest(self._rng.choice(("Anna", "Bob", "Kim", "Lee")), returning=self._rng.random() < 0.5)
        self.sent.append(f"By HTTP: {request}")
        try:
            self._classes.join(self._class_id, request)
        except MustWait as waiting:
            self._maker.fitting["numbers"] = [[waiting.number]]
        except Refused:
            pass

    def _token_of(self, attendee: Attendee) -> str:
        role: Any = ROLES[attendee.name]
        token = self._classes.link(self._class_id, self._state, role, *filter(None, [attendee.member]))
        self._roles_by_token[token] = role
        return token

    def _choose(self, attendee: Attendee) -> tuple[str, Any]:
        """Usually do first what a page would do: enter the class, and join a room."""
        room, state = attendee.viewer.room, self._state
        if self._rng.random() < 0.8:
            if ROLES[attendee.name] and not attendee.role:
                return "enter", {"token": self._token_of(attendee)}
            own = state.live.copies.get(attendee.viewer.actor) if state.live.mode == "solo" else None
            if attendee.role and (room is None or self._rng.random() < 0.3) and room != (own or state.lectures.stage):
                return "join", {"room": own or state.lectures.stage}
            if room is None:
                return "open", {"scenario": self._rng.choice(list(SCENARIOS)), "seed": self._rng.randrange(100)}
        if attendee.role == "teacher" and self._rng.random() < FAST_FORWARD_CHANCE:
            return "command", {"command": self._rng.choice(({"type": "run"}, {"type": "traffic", "pace": "fast"}))}
        maker = self._maker
        if room is not None:
            run = self._rooms.current_run(room)
            maker.see_room(run.first.simulation.snapshot(), run.now_us)
        maker.see_class(state)
        rooms = [row[0] for row in self._database.execute("SELECT id FROM rooms ORDER BY rowid")]
        maker.fitting |= {
            "room": [*rooms[-6:], self._rng.choice(rooms), *(other.viewer.room or "" for other in self._attendees)],
            # Only its own, and old ones of its role, or all would soon be teachers.
            "token": [token for token, role in self._roles_by_token.items() if role == ROLES[attendee.name]],
            "epoch": [attendee.seen.frame.get("epoch", "")],
        }
        return maker.event(attendee.role, state)

    def _pass_time(self, seconds: float) -> None:
        self._now_s += seconds
        for tick in self._site.ticks:
            tick()
        self._receive()
        for attendee in self._attendees:
            self._check_access(attendee)
        self._check_viewer_counts()

    def _send(self, attendee: Attendee, event: str, argument: Any) -> None:
        self.sent.append(f"{attendee.name} ({attendee.role or 'in no class'}): {event} {argument}")
        role, room = attendee.role, attendee.viewer.room
        named = argument.get("room") if event == "copy" and isinstance(argument, dict) else room
        before = self._room_before(named)
        state = self._snapshot(attendee)
        class_seq = self._state.seq
        answer = msgspec.to_builtins(attendee.client.emit(event, argument, callback=True))
        self.sent[-1] = f"{self.sent[-1][:300]} -> {answer.get('error', {}).get('code', answer)!s:.200}"
        if event == "enter" and answer["accepted"]:
            attendee.role = answer["role"]
        self._receive()

        if not answer["accepted"]:
            code = answer["error"]["code"]
            _expect(code in ALL_REFUSALS and code not in FAULTS, f"the server may refuse {event} with {code}")
            _expect("{" not in answer["error"]["sentence"] or code == "invalid", f"{code} has a whole sentence")
        if not answer["accepted"] or event in ONLY_ASKS:
            for part, value in self._snapshot(attendee).items():
                kind = "that only asks" if answer["accepted"] else "that's refused"
                _expect(value == state[part], f"an event {event} {kind} keeps {part}")
        if answer["accepted"]:
            argument = each_text(argument, clean)
            self.accepted[argument["command"]["type"] if event in ("command", "class") else event] += 1
            self._check_permission(attendee, role, event, argument, room)
            self._check_effect(attendee, event, argument, answer, before)
            if event == "class":
                self._check_class_command(attendee, argument["command"], class_seq)

    def _room_before(self, room: object) -> RoomBefore | None:
        with suppress(Refused):
            if isinstance(room, str):
                return RoomBefore(*self._rooms.log(room))
        return None

    def _snapshot(self, attendee: Attendee) -> dict[str, object]:
        viewer = attendee.viewer
        return {
            # This finishes the current moment, so it comes first.
            "the run": viewer.room and self._rooms.digest(viewer.room),
            "the clock's pace": viewer.room and self._rooms.current_run(viewer.room).pace,
            **{part: self._database.execute(query).fetchall() for part, query in STORED.items()},
            "everyone in their room": [(other.viewer.room, other.viewer.realm) for other in self._attendees],
            "the raised hands": list(self._classes.preload(self._class_id).raised_hands),
        }

    def _receive(self) -> None:
        if self.errors.texts:
            raise Wrong(self.errors.texts[0])
        for attendee in self._attendees:
            for received in attendee.client.get_received():
                event, (value, *_) = received["name"], received["args"]
                _expect(event != "roster" or attendee.role == "teacher", "only teachers get the roster")
                if event == "frame":
                    self._take_frame(attendee, value)
                elif event == "access_ended":
                    attendee.role = ""
                elif event == "request_seen":
                    attendee.client.emit("seen", {name: attendee.seen.frame[name] for name in ("epoch", "number")})

    def _take_frame(self, attendee: Attendee, frame: dict[str, Any]) -> None:
        last = attendee.seen.frame
        if not frame["is_keyframe"]:
            expected = last["room"], last["epoch"], last["number"] + 1
            _expect((frame["room"], frame["epoch"], frame["number"]) == expected, "frames have no gap")
            _expect(frame["now_us"] >= last["now_us"], "a room's time never goes back")
        attendee.seen.take(frame)

    # Checks

    def _check_viewer_counts(self) -> None:
        watching = Counter(attendee.viewer.room for attendee in self._attendees)
        for room in self._rooms.loaded:
            _expect(room.viewers == watching[room.row.id], "a room counts exactly the connections that watch it")

    def _check_access(self, attendee: Attendee) -> None:
        room = attendee.viewer.room
        is_in_class = room is not None and self._rooms.cached_row(room).realm is not None
        _expect(attendee.role or not is_in_class, "only people in the class watch its rooms")

    def _check_permission(self, attendee: Attendee, role: str, event: str, argument: Any, room: str | None) -> None:
        """The server has a table of permissions. This is a second opinion on its most important rules."""
        state = self._state
        if event == "class":
            kind = argument["command"]["type"]
            senders = ("student",) if kind in STUDENT_COMMANDS else ("teacher",)
            _expect(role in senders or (role, kind) == ("student", "answer_claim"), f"a {role} may send {kind}")
        elif role == "viewer":
            _expect(event in ANYONE_IN_CLASS, f"a projector may send {event}")
        elif role == "student" and event == "command" and room == state.lectures.stage:
            client = state.live.clients.get(attendee.viewer.actor)
            is_own = client is not None and argument["command"].get("client") == client
            _expect(
                is_own or room == state.live.copies.get(attendee.viewer.actor), "a student may change the class cluster"
            )
        if not role and event in ("join", "peek", "copy"):
            row = self._rooms.row(argument["room"])
            _expect(row.realm is None or row.is_recording, f"a stranger may {event} a room of a class")

    def _check_effect(
        self, attendee: Attendee, event: str, argument: Any, answer: dict[str, Any], before: RoomBefore | None
    ) -> None:
        room = attendee.viewer.room
        if event == "enter":
            _expect(answer["role"] == self._roles_by_token[argument["token"]], "a token gives its own role")
        if event == "peek":
            _expect(answer["frame"]["room"] == argument["room"], "peek shows the room that it names")
        if event in JOINS:
            _expect(room == answer["room"] == attendee.seen.frame["room"], f"{event} joins a room, and sends its frame")
            _expect(room == argument.get("room", room) or event == "copy", "join joins the room that it names")
            _expect(answer["seed"] == argument.get("seed", answer["seed"]) or argument["seed"] is None, "seeds count")
            _expect(answer["scenario"] == argument.get("scenario", answer["scenario"]), "open opens its scenario")
            is_running = attendee.seen.frame["pace"]["running"]
            wanted = False if event in ("copy", "unpack") else argument.get("running")
            _expect(wanted in (None, is_running), f"the clock runs after {event} only if it should")
        if room is None or before is None or event in ("class", "enter", "seen"):
            return

        row, entries = self._rooms.log(room)
        commands = _commands(entries)
        moment_us, earlier = before.until(argument.get("at_us"))
        match event:
            case "command":
                at_us, logged = commands[answer["seq"] - 1]
                is_logged = at_us == answer["at_us"] and _stands_for(logged, argument["command"])
                _expect(is_logged, "the log has an accepted command")
                _expect(entries[answer["seq"] - 1].actor == attendee.viewer.actor, "the log names who has sent it")
                _expect(commands[: len(earlier)] == earlier, "a log only grows")
            case "fork" | "rewind" | "copy":
                kept = earlier[: argument.get("seq")]
                began_us = row.forked_us if event == "fork" else row.clock_us
                _expect(began_us == moment_us, f"{event} begins at the right moment")
                _expect(commands[: len(kept)] == kept, f"{event} keeps the earlier commands")
                added = [command for _, command in commands[len(kept) :] if not isinstance(command, OF_THE_ROOM)]
                _expect(len(added) <= bool(argument.get("command")), f"{event} drops the later commands")
                if event == "fork":
                    _expect((row.parent, row.name) == (before.row.id, argument.get("name")), "a branch has its place")
                    first = argument.get("command")
                    _expect(
                        not first or any(_stands_for(command, first) for _, command in commands[len(kept) :]),
                        "a branch has its command",
                    )
                self._check_replay(room)
            case "share":
                _expect((answer["at_us"], answer["entries"]) == (moment_us, len(earlier)), "share ends at its moment")
                shared = unpack(answer["packed"]) if answer["packed"] else self._rooms.log(answer["run"])
                _expect(replay(*shared).digest() == answer["digest"], "a link gives the run that was shared")
                self._maker.knows("packed", [answer["packed"] or "none"])
            case "rename":
                names = {branch["room"]: branch["name"] for branch in answer["branches"]}
                _expect(names[argument["room"]] == argument["name"], "rename names the room")
            case "branches":
                _expect(room in [branch["room"] for branch in answer["branches"]], "a room is in its own tree")
            case "digest":
                _expect((answer["seq"], answer["at_us"]) == (len(entries), row.clock_us), "a digest is about now")
                self._check_replay(room)
                self._check_frames(attendee)

    def _check_class_command(self, attendee: Attendee, command: dict[str, Any], seq_before: int) -> None:
        classroom = self._classes.preload(self._class_id)
        state, live = classroom.state, classroom.state.live
        actor = attendee.viewer.actor
        match command:
            case {"type": "set_mode", "mode": mode}:
                holds = live.mode == mode
            case {"type": "set_door", "door": door}:
                holds = state.people.door == door
            case {"type": "set_stage", "room": room}:
                holds = state.lectures.stage == room
            case {"type": "go_to_item", "chapter": chapter, "place": place} if "after" not in command:
                holds = (live.is_on, live.chapter, live.place) == (True, chapter, place)
            case {"type": "go_to_step", "step": step}:
                holds = live.step == step
            case {"type": "start_live" | "end_live" as kind}:
                holds = live.is_on == (kind == "start_live")
            case {"type": "vote", "number": number, "choice": choice}:
                poll = live.poll
                holds = poll and poll.number == number and poll.votes[-1].get(actor) == choice
                holds = holds and choice < len(poll.asked.choices)
                # A vote that's resent after the end is accepted, but changes nothing.
                holds = holds and (poll.phase.startswith("voting") or state.seq == seq_before)
            case {"type": "raise_hand", "up": up}:
                holds = (actor in classroom.raised_hands) == up
            case {"type": "lower_hand", "member": member}:
                holds = member not in classroom.raised_hands
            case {"type": "remove_members", "members": members}:
                holds = not {*members} & {other.viewer.actor for other in self._attendees}
            case _:
                return
        _expect(holds, f"{command['type']} does what it says")

    def _check_replay(self, room: str) -> None:
        digest = self._rooms.digest(room).digest
        _expect(replay(*self._rooms.log(room)).digest() == digest, "a room's log gives the same run again")

    def _check_frames(self, attendee: Attendee) -> None:
        room = attendee.viewer.room
        if room is None or attendee.viewer.behind_after is not None:
            return
        with self._between_fast_forwards(room):
            # This finishes the current moment, as a replay does.
            self._rooms.digest(room)
            keyframe = self._rooms.peek(room)
            self._receive()
            difference = next(attendee.seen.differences(keyframe.changes, stream(*self._rooms.log(room))), None)
        if difference:
            raise Wrong(f"The frames don't add up to the room's state.\n{attendee.name}: {difference}")

    @contextmanager
    def _between_fast_forwards(self, room: str) -> Iterator[None]:
        """Pause a class's fast-forward, because its viewers only catch up then."""
        run = self._rooms.current_run(room)
        is_summarized = self._rooms.row(room).realm is not None and run.is_fast_forwarding and run.pace.running
        if is_summarized:
            self.sent.append("The fast-forward pauses for a check")
            self._rooms.submit(room, "room", Pause())
        yield
        if is_summarized:
            self._rooms.submit(room, "room", RunClock())
            self._receive()

    def _check_class_log(self) -> None:
        replayed = ClassState()
        for entry in self._classes.store.class_entries(self._class_id):
            replayed.apply(read_event(entry.event), entry.wall_ms)
        again, live = dict(_leaves(replayed)), dict(_leaves(self._state))
        differing = [path for path in again | live if again.get(path) != live.get(path)]
        _expect(not differing, f"the log of the class gives the same class again: {differing[:3]}")


def _stands_for(logged: RoomCommand, requested: object) -> bool:
    """Return true if a log's command is the one that was sent. A room sets the beat, and no viewer gives a reason."""
    command = msgspec.convert(requested, RoomCommand)
    if isinstance(command, Traffic) and isinstance(logged, Traffic):
        command = msgspec.structs.replace(as_new(command), reason=None, shared_beat_us=logged.shared_beat_us)
    return bool(logged == command)


def _leaves(value: object, path: str = "state") -> Iterator[tuple[str, object]]:
    """Yield each plain value in the state of a class, with its path."""
    if isinstance(value, msgspec.Struct):
        value = msgspec.structs.asdict(value)
    elif isinstance(value, list | tuple):
        value = dict(enumerate(value))
    elif hasattr(value, "__dict__"):
        # Some private attributes are caches.
        value = {name: item for name, item in vars(value).items() if not name.startswith("_")}
    if isinstance(value, dict):
        for key, item in value.items():
            yield from _leaves(item, f"{path}.{key}")
    else:
        yield path, value


@contextmanager
def event_fuzz(seed: int) -> Iterator[EventFuzz]:
    """Start a site that does the same for the same seed."""
    rng = random.Random(f"secrets {seed}")
    same_secrets = patch.multiple(
        secrets, token_bytes=lambda size=32: rng.randbytes(size), randbits=rng.getrandbits, choice=rng.choice
    )
    with tempfile.TemporaryDirectory() as folder, same_secrets:
        create_database(Path(folder))
        settings = from_environment(
            UNLIMITED | WITHOUT_LIMITS | {"QUORUMSCOPE_DATA": folder, "QUORUMSCOPE_MEMORY": "0"}
        )
        _, site = create_app(settings, "threading")
        with closing(site), closing(sqlite3.connect(Path(folder) / "rooms.sqlite3")) as database:
            fuzz = EventFuzz(site, database, seed)
            logging.root.addHandler(fuzz.errors)
            try:
                yield fuzz
            finally:
                logging.root.removeHandler(fuzz.errors)


def events(seed: int) -> list[str]:
    with event_fuzz(seed) as fuzz:
        try:
            fuzz.run(EVENTS_PER_CASE)
        except Wrong as wrong:
            return ["\n".join([str(wrong), "The last events:", *fuzz.sent[-EVENTS_SHOWN:]])]
    return []
