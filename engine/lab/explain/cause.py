"""Say where a value was lost, without knowing the protocol.

Each sentence states something that a replay has shown. That's a lead, and often not the line with the bug.
"""

import ast
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import partial
from itertools import takewhile

from msgspec import Struct

from engine.lab.explain.narration import brief
from engine.lab.explain.trace import LINES_MAX, Moment, Place, PlaceChange, trace
from engine.lab.runtime.data import mentions
from engine.lab.runtime.goals import Undecided
from engine.lab.search.run import Action, ScheduledRun
from engine.model.changes import Fact
from engine.model.sentence import Sentence

_ACKNOWLEDGMENTS = ("None", "True", "False")


class Mark(Struct, frozen=True):
    """What a line has done in a row."""

    line: int
    row: int
    note: Sentence


class Alternative(Struct, frozen=True):
    """A run that passes: without a fault, or with a late request on time. ``index`` is that action's in the failure."""

    name: Sentence
    index: int
    run: ScheduledRun


def alternatives(run: ScheduledRun, moments: Sequence[Moment]) -> Iterator[Alternative]:
    """Yield the small changes that make a run pass. They only count if the same operations still end."""
    actions, ended = run.actions, {one.number for one in run.history.operations.values() if one.end}

    def passing(changed: list[Action]) -> ScheduledRun | None:
        with suppress(Undecided):
            other = run.again().play(changed).finish()
            if not other.problem and ended <= {n for n, one in other.history.operations.items() if one.end}:
                return other
        return None

    for index, one in enumerate(moments if run.settles_at is None else ()):
        others, fault = actions[:index] + actions[index + 1 :], one.step.fault
        if fault in ("restart", "duplicate", "timeout"):
            name, found = Sentence("exercise.chart.without", {"fault": fault}), passing(others)
        elif one.action.kind == "request" and one.changes and one.row > moments[one.sent_at].row + 1:
            name = Sentence("exercise.chart.on_time", {"message": one.action.message, "target": one.actor})
            found = passing([*others[: one.sent_at + 1], one.action, *others[one.sent_at + 1 :]])
        else:
            continue
        if found:
            yield Alternative(name, index, found)


class Cause:
    """The explanation of a run that fails.

    Attributes:
        kind: One of ``exercise.CAUSES``, ``other_key``, or empty.
        rows: Those that the ``sentences`` are about.
        deciding: The replies on which the failing operation has gone wrong.
        blamed: The moment in which a node has lost the value, or hasn't taken it.
    """

    def __init__(self, run: ScheduledRun, moments: Sequence[Moment], passing: Sequence[Alternative]) -> None:
        assert run.problem is not None
        self.run, self.problem, self.moments, self.passing = run, run.problem, moments, passing
        self.value = run.problem.missing
        self.kind = ""
        self.sentences: list[Sentence] = []
        self.marks: list[Mark] = []
        self.rows: set[int] = set()
        self.blamed: Moment | None = None
        self.deciding = self._deciding()
        tree = list(ast.walk(ast.parse(run.program.source)))
        # The lines of the body of each "if" whose result a trace can tell.
        self._tests = {
            one.lineno: range(one.body[0].lineno, (one.body[-1].end_lineno or 0) + 1)
            for one in tree
            if isinstance(one, ast.If)
            and one.lineno == one.test.end_lineno != one.body[0].lineno
            and not any(isinstance(part, ast.Await) for part in ast.walk(one.test))
        }
        self._reads = {(one.lineno, one.id) for one in tree if isinstance(one, ast.Name) and type(one.ctx) is ast.Load}
        self._sets = {
            (one.lineno, one.attr) for one in tree if isinstance(one, ast.Attribute) and type(one.ctx) is ast.Store
        }
        # From the most specific one on. Only the first that applies says something.
        rules: Sequence[Callable[[], str | None]] = (
            self._mistake,
            self._waiting,
            self._giving_up,
            self._other_key,
            self._failed,
            self._written_twice,
            self._forgotten,
            partial(self._restart, of_value=True),
            self._sent_twice,
            self._ignored,
            self._withheld,
            self._restart,
            partial(self._not_stored, of_proof=True),
            self._too_few,
            self._overwritten,
            self._not_stored,
            partial(self._too_few, allows_none=True),
            self._never_arrived,
            self._last_change,
        )
        self.kind = next((kind for rule in rules if (kind := rule()) is not None), "")

    def _say(self, code: str, moment: Moment, line: int = 0, **facts: Fact) -> None:
        """Add a sentence about a moment. With a line, that gets the sentence's note."""
        facts = {"row": moment.row, "actor": moment.actor, "missing": self.value, "line": line} | facts
        self.sentences.append(Sentence(f"exercise.cause.{code}", facts))
        self.rows.add(moment.row)
        if line and all(mark.line != line for mark in self.marks):
            self.marks.append(Mark(line, moment.row, Sentence(f"exercise.note.{code}", facts)))

    # What happened in a moment

    def _has(self, text: str) -> bool:
        return mentions(text, self.value)

    def _holds(self, state: Mapping[Place, str]) -> bool:
        return any(map(self._has, state.values()))

    def _is_loss(self, change: PlaceChange) -> bool:
        return self._has(change.old) and not self._has(change.new)

    def _name(self, text: str) -> str:
        """Name some data by the value in it, if there is exactly one."""
        values = [value for value in self.run.written if mentions(text, value)]
        return values[0] if len(values) == 1 else f"`{brief(text or 'None')}`"

    def _branches(self, moment: Moment) -> list[tuple[int, str]]:
        """Return each "if" that has run, with its result."""
        lines = [line for line, _ in moment.lines] if len(moment.lines) < LINES_MAX else []
        found = []
        for index, line in enumerate(lines):
            if line in self._tests and lines[index + 1 : index + 2] != [line]:
                later = lines[index + 1 :]
                is_true = any(one in self._tests[line] for one in takewhile(line.__ne__, later))
                found.append((line, "true" if is_true else "false"))
        return found

    def _cause_of(self, reply: Moment) -> Moment:
        return next(one for one in self.moments if reply.event in one.step.outputs)

    def _end_of(self, operation: int) -> tuple[int, Moment]:
        """Return the moment in which an operation ends, with its index."""
        return next(
            (index, one)
            for index, one in enumerate(self.moments)
            if any(event.kind == "return" and event.call == operation for event in one.step.outputs)
        )

    def _returned(self) -> None:
        if self.problem.operation is not None:
            self._say("returned", self._end_of(self.problem.operation)[1], self.problem.line)

    def _first_stored(self) -> Moment | None:
        for one in self.moments:
            for change in (change for change in one.changes if self._has(change.new)):
                self._say("stored", one, change.line, place=str(change.place))
                return one
        return None

    def _deciding(self) -> list[Moment]:
        """Return the last replies to the failing operation that say more than yes or no, or else its first ones."""
        operation, last = self.problem.operation, self.moments[-1].action
        if self.run.settles_at is not None or self.problem.code.startswith("exercise.mistake."):
            return []
        root, actor = (last.root, last.target) if operation is None else (operation, None)
        replies = [one for one in self.moments if one.action.kind == "reply" and one.action.root == root]
        replies = [one for one in replies if actor in (None, one.actor)]
        if self.problem.code == "exercise.problem.gives_up":
            return [one for one in replies if one.action.call == replies[-1].action.call]
        data = [one for one in replies if not one.event.is_acknowledgment]
        data = [one for one in data if one.event.payload not in _ACKNOWLEDGMENTS] or data[:1] or replies
        # If the client has asked a coordinator, the replies to that have decided.
        inner = [one for one in data if one.actor in self.run.nodes]
        if len({one.action.call for one in data}) > 1 and inner and len({one.action.source for one in inner}) > 1:
            data = inner
        return [one for one in replies if one.action.call == data[-1].action.call]

    @property
    def _witnesses(self) -> set[str]:
        """The nodes that should have had the value."""
        if self.problem.operation is None:
            return set(self.run.nodes)
        return {one.action.source for one in self.deciding}

    # Rules. Each returns None if it doesn't apply, or else the kind of cause, which can be empty.

    def _mistake(self) -> str | None:
        if not self.problem.code.startswith("exercise.mistake."):
            return None
        if self.problem.line:
            self._say("stopped", self.moments[-1], self.problem.line)
        return ""

    def _waiting(self) -> str | None:
        if self.problem.code not in ("exercise.problem.stuck", "exercise.problem.endless"):
            return None
        client = str(self.problem.facts["client"])
        own = [one for one in self.moments if one.action.root == self.problem.operation]
        sends = [(one, event) for one in own for event in one.step.outputs if event.kind == "request"]
        if self.problem.code.endswith("endless"):
            sends = [(one, event) for one, event in sends if one.actor == client]
        if sends and self.problem.code.endswith("endless"):
            moment, event = sends[-1]
            self._say(
                "repeats" if len({event.call for _, event in sends}) > 3 else "sent",
                moment,
                event.line,
                message=event.payload.type.__name__,
            )
        # The client may be waiting for a node that is waiting, too.
        elif sends := [(one, event) for one, event in sends if event.call in self.run.processes[one.actor].calls]:
            moment, event = sends[-1]
            call = self.run.processes[moment.actor].calls[event.call]
            need, count, caller = call.need, len(call.replies), moment.actor
            # A call has its own row, unless it's the first of an operation, or reaches no node.
            moment = next(
                (
                    one
                    for one in own
                    if one.event.call == event.call and one.event.source == caller and one.row == moment.row + 1
                ),
                moment,
            )
            facts: dict[str, Fact] = {"message": event.payload.type.__name__, "need": need or 0, "have": count}
            self._say("waits" if need else "loops", moment, event.line, **facts, actor=caller)
        for one in self.moments:
            if one.step.fault in ("crash", "restart", "loss") and len(self.sentences) < 2:
                self._say(one.step.fault, one, message=one.action.message)
        return ""

    def _giving_up(self) -> str | None:
        if self.problem.code != "exercise.problem.gives_up":
            return None
        for reply in self.deciding:
            handled = self._cause_of(reply)
            if reply.event.payload == "False" and (branches := self._branches(handled)):
                line, result = branches[-1]
                self._say("refused", handled, line, result=result, message=brief(handled.event.payload))
                break
        self._returned()
        return ""

    def _other_key(self) -> str | None:
        """A read has returned, or was displaced by, a value that was only written to another key."""
        if self.problem.operation is None:
            return None
        operations = self.run.history.operations
        failed = operations[self.problem.operation]
        keys = {one.key for one in operations.values() if one.value == failed.result and one.value}
        if not keys or failed.key in keys:
            return None
        for reply in (one for one in self.deciding if mentions(one.event.payload, failed.result)):
            for one in (one for one in self.moments if one.actor == reply.action.source):
                for change in (change for change in one.changes if mentions(change.new, failed.result)):
                    self._say(
                        "other_key", one, change.line, name=str(failed.result), key=min(keys), place=str(change.place)
                    )
                    self._say("sent_as", self._cause_of(reply), reply.event.line, key=failed.key)
                    return "other_key"
        return None

    def _failed(self) -> str | None:
        if self.problem.code != "exercise.read.failed":
            return None
        self.value = str(self.problem.facts["value"])
        write = next(
            one for one in self.run.history.operations.values() if one.value == self.value and one.outcome == "fail"
        )
        self._say("failed", self._end_of(write.number)[1], write.line)
        self._first_stored()
        return ""

    def _written_twice(self) -> str | None:
        """The other rules follow a value, so they would mix up two writes of it."""
        operations = self.run.history.operations
        if self.problem.proof is None or sum(one.value == self.value for one in operations.values()) < 2:
            return None
        proof, (_, last) = operations[self.problem.proof], self._end_of(self.problem.proof)
        own = [one for one in self.moments if one.action.root == proof.number and one.action.kind == "request"]
        own = [one for one in own if self._has(one.event.payload)]
        idle = [one for one in own if not any(change.place.is_on_disk for change in one.changes)]
        if proof.method == "write" and idle:
            last = next((one for one in idle if one.actor in self._witnesses), idle[0])
            self._say("disk_unchanged", last, message=brief(last.event.payload))
        else:
            self._say("twice", last, method=proof.method)
        for line, result in self._branches(last)[-1:]:
            self._say("kept", last, line, result=result, old="")
        return ""

    def _restarts(self) -> Iterator[tuple[int, Moment]]:
        return ((index, one) for index, one in reversed([*enumerate(self.moments)]) if one.action.kind == "restart")

    def _forgotten(self) -> str | None:
        for index, restart in self._restarts():
            if not self._holds(restart.before) or self._holds(restart.after):
                continue
            changes = [
                (one, change)
                for one in self.moments[: index + 1]
                if one.actor == restart.actor
                for change in one.changes
            ]
            on_disk = [(one, change) for one, change in changes if change.place.is_on_disk and self._is_loss(change)]
            one, change = (on_disk or [(one, change) for one, change in changes if self._has(change.new)])[-1]
            if on_disk:
                self._say("overwrote_disk", one, change.line, name=self._name(change.new))
            elif any(place.is_on_disk and self._has(text) for place, text in restart.before.items()):
                continue
            else:
                self._say("only_memory", one, change.line, place=str(change.place))
            if one is not restart:
                self._say("lost", restart)
            self.blamed = one if on_disk else restart
            return "forgotten"
        return None

    def _restart(self, *, of_value: bool = False) -> str | None:
        """Compare with the run without the restart, up to the first line at which that node acts differently."""
        for index, restart in self._restarts():
            other = next((one.run for one in self.passing if one.index == index), None)
            reset = [place for place, text in restart.before.items() if text != restart.after.get(place)]
            has_value = any(mentions(restart.before[place], value) for place in reset for value in self.run.written)
            if not other or (of_value and not has_value):
                continue
            twins = {one.action: one for one in trace(other)}
            for later in self.moments[index + 1 :]:
                twin = twins.get(later.action)
                if later.actor != restart.actor or not twin or twin.event.payload != later.event.payload:
                    continue
                places = [place for place in reset if later.before.get(place) != twin.before.get(place)]
                turns = [
                    a
                    for a, b in zip(self._branches(later), self._branches(twin), strict=False)
                    if a[0] == b[0] and a != b
                ]
                said = [
                    (a, b)
                    for a, b in zip(later.step.outputs, twin.step.outputs, strict=False)
                    if a.payload != b.payload
                ]
                if not places or not (turns or said):
                    continue
                place = max(places, key=lambda place: self._has(restart.before[place]))
                line = next((line for line, _ in restart.lines if (line, place.attribute) in self._sets), 0)
                line = next((one.line for one in reversed(restart.changes) if one.place == place and one.line), line)
                facts: dict[str, Fact] = {"place": str(place), "old": self._name(restart.before[place])}
                if new := restart.after.get(place):
                    self._say("reset", restart, line, **facts, new=self._name(new))
                else:
                    self._say("emptied", restart, line, **facts)
                if not turns:
                    sent, better = said[0]
                    self._say(
                        "so_sent", later, sent.line, new=f"`{brief(sent.payload)}`", old=f"`{brief(better.payload)}`"
                    )
                elif lost := [change for change in later.changes if self._is_loss(change)]:
                    self._say("so_overwrote", later, turns[0][0], result=turns[0][1], name=self._name(lost[0].new))
                else:
                    self._say("so_turned", later, turns[0][0], result=turns[0][1], message=brief(later.event.payload))
                self.blamed = later
                return ""
        return None

    def _sent_twice(self) -> str | None:
        """The write of the value that was read has taken effect in two different forms."""
        if not self.problem.code.startswith("exercise.read."):
            return None
        operations, result = self.run.history.operations, self.problem.facts["value"]
        first: dict[tuple[int, str], Moment] = {}
        for one in self.moments:
            write = operations.get(one.action.root)
            is_carried = write and write.value == result and mentions(one.event.payload, write.value)
            if write and is_carried and one.action.kind == "request" and one.changes:
                earlier = first.setdefault((write.number, one.action.message), one)
                if earlier.event.payload != one.event.payload:
                    self._say(
                        "first_sent",
                        earlier,
                        earlier.event.line,
                        client=write.client,
                        message=brief(earlier.event.payload),
                    )
                    self._say("sent_again", one, one.event.line, message=brief(one.event.payload))
                    return ""
        return None

    def _ignored(self) -> str | None:
        reply = next((one for one in self.deciding if self._has(one.event.payload)), None)
        if reply is None:
            return None
        last = self.deciding[-1]
        used = [
            (line, name)
            for line, variables in last.lines
            for name, text in variables.items()
            if (line, name) in self._reads and self._has(text)
        ]
        self._say("got", reply, source=reply.action.source, reply=brief(reply.event.payload))
        sent = [event for event in last.step.outputs if event.kind != "reply"]
        if any(self._has(event.payload) for event in last.step.outputs):
            self._returned()
        elif used:
            self._say("passed_over", last, used[-1][0], name=used[-1][1])
        elif sent:
            self._say("went_on", last, sent[-1].line, reply=brief(sent[-1].payload))
        return "ignored"

    def _withheld(self) -> str | None:
        for reply in self.deciding:
            if self._holds((handled := self._cause_of(reply)).before) and handled.action.kind == "request":
                facts: dict[str, Fact] = {"message": brief(handled.event.payload), "reply": brief(reply.event.payload)}
                self._say("withheld", handled, reply.event.line, **facts)
                if self.problem.operation is None:
                    self._last_change()
                self.blamed = handled
                return "withheld"
        return None

    def _overwritten(self) -> str | None:
        finals = {one.actor: one.after for one in self.moments}
        for one in self.moments:
            if one.actor in self._witnesses and one.action.kind != "restart" and not self._holds(one.after):
                if self.run.rubric.goal == "convergence" and self._holds(finals[one.actor]):
                    continue
                for change in filter(self._is_loss, one.changes):
                    names = {"old": f"`{brief(change.old)}`", "new": f"`{brief(change.new or 'None')}`"}
                    self._say("overwritten", one, change.line, message=one.action.message or "on_timer", **names)
                    self.blamed = one
                    return "overwritten"
        return None

    def _not_stored(self, *, of_proof: bool = False) -> str | None:
        for one in self.moments:
            if of_proof and one.action.root != self.problem.proof:
                continue
            is_offered = one.action.kind == "request" and one.actor in self._witnesses and self._has(one.event.payload)
            answers = [event.payload for event in one.step.outputs]
            if not is_offered or answers == ["False"] or any(map(self._has, answers)):
                continue
            if any(self._holds(later.after) for later in self.moments if later.actor == one.actor):
                continue
            self._say("not_stored", one, message=brief(one.event.payload))
            kept = [text for text in one.after.values() if any(mentions(text, value) for value in self.run.written)]
            if branches := self._branches(one):
                self._say("kept", one, branches[-1][0], result=branches[-1][1], old=brief(kept[0]) if kept else "")
            elif one.lines:
                self._say("ended", one, one.lines[-1][0])
            self.blamed = one
            return "not_stored"
        return None

    def _too_few(self, *, allows_none: bool = False) -> str | None:
        if self.problem.proof is None:
            return None
        proof = self.run.history.operations[self.problem.proof]
        end, last = self._end_of(proof.number)
        states = {one.actor: one.after for one in self.moments[: end + 1]}
        holders = [node for node in self.run.nodes if self._holds(states.get(node, {}))]
        facts: dict[str, Fact] = {"method": proof.method, "nodes": ", ".join(holders)}
        if self._witnesses & {*holders} or not (holders or allows_none):
            return None
        asked = [event for event in self.moments[last.sent_at].step.outputs if event.kind == "request"]
        if branches := self._branches(last):
            self._say("few_turned", last, branches[-1][0], **facts, result=branches[-1][1])
        elif last.action.kind == "reply" and asked and self._has(asked[-1].payload):
            self._say("few_waited", last, asked[-1].line, **facts)
        else:
            self._say("few_returned", last, proof.line, **facts)
        if self.deciding:
            reply, nodes = self.deciding[-1], ", ".join(sorted(self._witnesses))
            line = self._cause_of(reply).event.line if 2 * len(self._witnesses) <= len(self.run.nodes) else 0
            self._say("heard", reply, line if self._cause_of(reply).action.kind == "request" else 0, nodes=nodes)
        return "too_few"

    def _never_arrived(self) -> str | None:
        """In gossip, a node never gets a value."""
        if self.run.rubric.goal != "convergence" or not self.value:
            return None
        run = self.run
        reached = {
            event.target
            for one, event in zip(run.actions, run.events, strict=True)
            if one.kind != "loss" and self._has(event.payload)
        }
        node = next((node for node in run.nodes if node not in reached | run.down), None)
        if node is None or (stored := self._first_stored()) is None:
            return None
        lost = [
            one
            for one in self.moments
            if one.action.kind == "loss" and one.actor == node and self._has(one.event.payload)
        ]
        if lost:
            self._say(
                "lost_on_the_way",
                lost[-1],
                lost[-1].event.line,
                message=lost[-1].action.message,
                source=lost[-1].action.source,
            )
        else:
            self._say("never_arrived", stored, node=node)
        return ""

    def _last_change(self) -> str:
        if self.problem.operation is not None:
            self._returned()
        elif changed := [one for one in self.moments if one.changes]:
            last, change = changed[-1], changed[-1].changes[-1]
            if last.action.kind == "reply" and not self.sentences:
                handled = self._cause_of(last)
                self._say(
                    "answered", handled, last.event.line, message=last.action.message, reply=brief(last.event.payload)
                )
            self._say("changed", last, change.line, place=str(change.place), new=brief(change.new or "None"))
            self.blamed = last
        return ""
