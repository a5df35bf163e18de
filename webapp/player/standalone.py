"""A finished run as a standalone page: one file that plays without a server or a network.

Notebooks show this page, and Python, the command line, and Share save it. Its markup comes from ``player_files``.
"""

import base64
import gzip
from collections import defaultdict
from collections.abc import Callable, Iterable, Sequence
from html import escape

import msgspec
from msgspec import Struct, structs

from engine.checks import Operation, Verdict
from engine.checks.verdict import DISK_VIOLATIONS
from engine.counterexamples import Counterexample
from engine.counterexamples.space import FaultKind
from engine.model.changes import Change, operations_in
from engine.model.commands import Traffic
from engine.model.outcomes import Refused
from engine.model.sentence import Sentence
from engine.model.units import MS, Us
from webapp.i18n.catalog import ENGLISH, counted
from webapp.player.options import DEFAULT_OPTIONS, PlayerOptions
from webapp.runs.commands import COMMAND_DECODER, Compare
from webapp.runs.operation_rows import run_rows
from webapp.runs.replay import replay, run_of, stream
from webapp.runs.run import Run, last_comparison
from webapp.server.jobs.plugins import described_protocols
from webapp.store.log_store import NOBODY, Entry, RoomRow

# A page has about this many changes at most, since a notebook saves every output. That's a few hundred operations.
CHANGES_MAX = 10_000

# Without scripts, a saved page has a table of this many operations.
_ROWS_SAVED = 20

_FAULT_PHRASES: dict[FaultKind, str] = {
    "loss": "{messages} got lost",
    "delay": "{messages} got delayed",
    "link_delay": "{links} stalled",
    "node_delay": "messages to {receivers} stalled",
    "crash": "{targets} crashed",
    "partition": "a partition cut off {targets}",
    "reroute": "a client turned to {targets}",
    "skew": "the clock ran ahead on {targets}",
    "wipe": "the disk was wiped on {targets}",
}


class ShownVerdict(Struct, frozen=True):
    """What a check has found. The player shows it from its moment on.

    Attributes:
        headline: The verdict's word, and the guarantee.
        faults: What a search did to cause the violation.
        operation: The operation that commits the violation, if there is one.
        starts_us: Where the page may start if the run is too long for it. The earliest that fits is best.
    """

    headline: str
    sentence: Sentence
    at_us: Us
    operation: str | None = None
    starts_us: tuple[Us, ...] = ()
    faults: str = ""


def shown_verdict(verdict: Verdict, guarantee: str, operations: Iterable[Operation], checked_us: Us) -> ShownVerdict:
    """Return where to look for a verdict's reason: the end of the offending operation, or the moment of the check."""
    word = "OK" if verdict.word == "ok" else verdict.word.capitalize()
    headline = f"{word}: {guarantee.replace('_', ' ')}"
    sentence = Sentence(f"check.{verdict.code}", verdict.facts)
    witness = {operation.id: operation for operation in operations if operation.id in verdict.witness}
    if not witness or verdict.code in DISK_VIOLATIONS:
        return ShownVerdict(headline, sentence, checked_us, starts_us=(checked_us,))
    offender = witness[verdict.witness[0]]
    first_us = min(operation.start_us for operation in witness.values())
    at_us = checked_us if offender.end_us is None else offender.end_us
    return ShownVerdict(headline, sentence, at_us, offender.id, (first_us, offender.start_us))


def shown_counterexample(
    found: Counterexample, guarantee: str, operations: Iterable[Operation], checked_us: Us
) -> ShownVerdict:
    """Return its verdict with its faults. Here, siblings are a violation."""
    verdict = found.verdict
    if verdict.code == "siblings":
        verdict = structs.replace(verdict, word="violated", code="several_values")
    return structs.replace(shown_verdict(verdict, guarantee, operations, checked_us), faults=_faults_text(found))


def _faults_text(found: Counterexample) -> str:
    if not found.faults:
        return "It took no fault."
    targets_by_kind: dict[FaultKind, list[str]] = defaultdict(list)
    for fault in found.faults:
        targets_by_kind[fault.kind].append(fault.target)
    phrases = "; ".join(_fault_phrase(kind, targets) for kind, targets in targets_by_kind.items())
    fewest = ENGLISH.words["guarantees.fewest" if found.has_fewest_faults else "guarantees.maybe_fewer"]
    return f"It took {counted(len(found.faults), 'fault')}: {phrases}. {fewest}"


def _fault_phrase(kind: FaultKind, targets: Sequence[str]) -> str:
    """Name nodes and clients, but only count messages, whose IDs aren't on the stage."""
    count = len(targets)
    # A partition's target may be several nodes.
    names = dict.fromkeys(name for target in targets for name in target.split())
    return _FAULT_PHRASES[kind].format(
        targets=", ".join(names),
        messages=counted(count, "message"),
        links=counted(count, "link"),
        receivers=counted(count, "receiver"),
    )


class RunPart(Struct, frozen=True):
    """A part of a run. ``keyframe`` has the state at ``from_us``, unless that's the start. The ``changes`` follow.

    ``comparison`` is the same part of the comparison cluster's run.
    """

    keyframe: list[Change]
    changes: list[Change]
    from_us: Us
    to_us: Us
    comparison: RunPart | None = None

    def table(self) -> list[tuple[str, ...]]:
        """Return the first operations as rows."""
        operations = list(operations_in([*self.keyframe, *self.changes]).values())
        return run_rows(operations[:_ROWS_SAVED])


class Playable(Struct, frozen=True):
    """A log, and how far to play it. ``new_run`` returns its run before the first command."""

    row: RoomRow
    entries: Sequence[Entry]
    until_us: Us
    new_run: Callable[[], Run]

    def record(self, from_us: Us = 0) -> RunPart:
        """Replay as much as a page holds. The time it takes to get to ``from_us`` grows with the run."""
        run = self.new_run()
        keyframe: list[Change] = []
        if from_us:
            replay(self.row, self.entries, from_us, run=run)
            keyframe, _ = run.present()
        changes: list[Change] = []
        for change in stream(self.row, self.entries[run.seq :], self.until_us, run):
            # The last moment has to be complete.
            if len(changes) >= CHANGES_MAX and change.at_us > changes[-1].at_us:
                return RunPart(keyframe, changes, from_us, changes[-1].at_us)
            changes.append(change)
        return RunPart(keyframe, changes, from_us, run.now_us)

    def record_with(self, verdict: ShownVerdict | None, options: PlayerOptions = DEFAULT_OPTIONS) -> RunPart:
        """Return the part that the options ask for. If that's too long and they name no start, prefer the verdict's.

        Without a verdict, a run with traffic is about its end, since that's the moment that someone wants to keep.

        Raises:
            Refused: The log can't be replayed, or it ends before that part.
        """
        from_us, to_us = options.range_us(self.until_us)
        if from_us > to_us:
            raise Refused("invalid", "from_ms", reason=f"The run already ends at {to_us / MS:g} ms.")
        shortened = structs.replace(self, until_us=to_us)
        first_part = shortened.record(from_us)
        # If the run stays as busy as at its start, a page holds twice this time.
        half_us = first_part.to_us // 2
        if verdict:
            wanted_us = verdict.at_us
            starts_us = {wanted_us - half_us, *verdict.starts_us}
        else:
            wanted_us = to_us if self._has_traffic else 0
            starts_us = {wanted_us - half_us // shrinking for shrinking in (1, 4, 16)}
        if from_us or not first_part.to_us < wanted_us <= to_us:
            return first_part
        for start_us in sorted(starts_us):
            part = shortened.record(max(0, start_us - 1))
            if wanted_us <= part.to_us:
                return part
        return first_part

    def record_both(self, verdict: ShownVerdict | None, options: PlayerOptions) -> RunPart:
        """Like ``record_with``, and add the comparison cluster that the run has at its end, if any."""
        part = self.record_with(verdict, options)
        _, end_us = options.range_us(self.until_us)
        entries = [entry for entry in self.entries if entry.at_us <= end_us]
        compare = last_comparison(entries)
        if compare is None:
            return part

        # It has the same commands from the start, whenever it was added. That may be after the part.
        run = self.new_run()
        others = [entry for entry in entries if not isinstance(COMMAND_DECODER.decode(entry.command), Compare)]
        log = [Entry(1, 0, NOBODY, msgspec.json.encode(compare).decode()), *others]
        keyframe: list[Change] = []
        if part.from_us:
            replay(self.row, log, part.from_us, run=run)
            keyframe = run.present()[1] or []
        batches = run_of(self.row, log[run.seq :], part.to_us, run)
        changes = [change for _, compared in batches for change in compared or ()]
        return structs.replace(part, comparison=RunPart(keyframe, changes, part.from_us, part.to_us))

    @property
    def _has_traffic(self) -> bool:
        return any(isinstance(COMMAND_DECODER.decode(entry.command), Traffic) for entry in self.entries)


class BlankPlayer(Struct, frozen=True):
    """A standalone page without a run. ``page`` is the HTML around the other parts, which get packed."""

    page: str
    body: str
    styles: str
    script: str
    words: dict[str, str]
    part_note: str

    def page_of(
        self,
        part: RunPart,
        until_us: Us,
        verdict: ShownVerdict | None,
        table: Iterable[Sequence[str]],
        options: PlayerOptions,
    ) -> str:
        """Return the HTML that plays a part of a run that ends at ``until_us``."""
        from_us, to_us = options.range_us(until_us)
        # A run that stops early, such as for a prediction, keeps its ending to itself.
        if verdict and verdict.at_us > to_us:
            verdict = None
        is_complete = (part.from_us, part.to_us) == (from_us, to_us)
        boot = {
            "part": part,
            "verdict": verdict,
            "note": "" if is_complete else self._note(part, until_us, verdict),
            "options": options,
            "protocols": described_protocols(),
            "words": self.words,
        }
        content = {"body": self.body, "styles": self.styles, "script": self.script, "boot": boot}
        packed = gzip.compress(msgspec.json.encode(content), compresslevel=6, mtime=0)
        page = self.page.replace("@packed@", base64.b64encode(packed).decode())
        # The table is filled in last, because its values could look like a placeholder.
        return page.replace("@table@", "".join(map(_html_row, table)))

    def _note(self, part: RunPart, until_us: Us, verdict: ShownVerdict | None) -> str:
        """Say which part of a long run the page has."""
        note = self.part_note.format(start=_ms(part.from_us), end=_ms(part.to_us), length=_ms(until_us))
        if verdict and verdict.at_us > part.to_us:
            note += f" The verdict is about a later moment, at {_ms(verdict.at_us)}."
        return note


def _html_row(cells: Sequence[str]) -> str:
    start = '<td colspan="9">' if len(cells) == 1 else "<td>"
    return "<tr>" + "".join(f"{start}{escape(cell)}</td>" for cell in cells) + "</tr>"


def _ms(at_us: Us) -> str:
    return f"{at_us / MS:,.0f} ms"
