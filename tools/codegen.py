"""Generate the protocol's TypeScript types and the reference from the code.

``make generate`` updates all generated files, and a test checks that those in Git are current. The types aren't in
Git, so ``make check`` writes them first, with ``--only-types``.
"""

import inspect
import json
import re
import sys
from collections.abc import Collection, Iterable, Iterator
from types import UnionType
from typing import get_args, get_origin

import msgspec
from msgspec import inspect as shapes

from engine.checks.guarantees import CAVEATS, NEEDS, RULES, survives
from engine.cluster import first_settings
from engine.counterexamples import SearchSpace
from engine.model.changes import STATES, Change
from engine.model.commands import Configure
from engine.model.guarantees import GUARANTEES, Rule
from engine.model.operations import OPERATION_TYPES, OperationType
from engine.model.scenario import Scenario
from tests.real_databases import report
from tools import ROOT, reference
from tools.essay import figures, running
from tools.http_answers import HttpAnswer, http_answers
from tools.reference import table
from tools.socket_events import REQUESTS
from webapp.challenges.rules import BreakChallenge, BuildChallenge
from webapp.classroom.lecture.projections import CLASS_VIEWS
from webapp.classroom.model.commands import CLASS_COMMANDS
from webapp.classroom.requests import Entered
from webapp.lessons.lesson import SHIPPED, Library
from webapp.rooms.answers import Accepted, Branch, Branches, Digest, Joined, Peeked, Shared
from webapp.rooms.requests import RequestSeen
from webapp.runs.commands import ROOM_COMMANDS
from webapp.runs.frames import Frame
from webapp.server.requests import Done, Error, ErrorAnswer, Reconnect, Rejected

Struct = type[msgspec.Struct]

ANSWERS: tuple[Struct, ...] = (Joined, Accepted, Branches, Peeked, Shared, Digest, Entered, Done, Rejected, Error)
# The types that come with a page, and not in an answer.
_IN_PAGES: tuple[Struct, ...] = (OperationType, BreakChallenge, BuildChallenge)
_RECEIVED: tuple[Struct, ...] = (*STATES, Frame, RequestSeen, Reconnect, Branch, *CLASS_VIEWS, *ANSWERS, ErrorAnswer)
# Fields with defaults can be left out of these.
_SENT: tuple[Struct, ...] = (*ROOM_COMMANDS, *CLASS_COMMANDS, *REQUESTS.values(), SearchSpace)


def _name(struct: Struct) -> str:
    # A suffix avoids name clashes, because several kinds of types are in one namespace.
    if struct in ROOM_COMMANDS:
        return f"{struct.__name__}Command"
    if struct in REQUESTS.values():
        return f"{struct.__name__}Request"
    return struct.__name__


def _type(shape: shapes.Type) -> str:
    """Return a type in TypeScript."""
    match shape:
        case shapes.Metadata():
            return _type(shape.type)
        case shapes.AnyType():
            return "any"
        case shapes.IntType() | shapes.FloatType():
            return "number"
        case shapes.StrType():
            return "string"
        case shapes.BoolType():
            return "boolean"
        case shapes.NoneType():
            return "null"
        case shapes.LiteralType():
            return " | ".join(json.dumps(value) for value in sorted(shape.values, key=str))
        case shapes.UnionType():
            return _union(shape)
        case shapes.ListType():
            return f"{_bracketed(_type(shape.item_type))}[]"
        case shapes.VarTupleType():
            return f"readonly {_bracketed(_type(shape.item_type))}[]"
        case shapes.TupleType():
            return f"readonly [{', '.join(map(_type, shape.item_types))}]"
        case shapes.DictType():
            return f"Record<string, {_type(shape.value_type)}>"
        case shapes.StructType():
            return _name(shape.cls)
    raise TypeError(f"no declaration for {shape}")


def _union(shape: shapes.UnionType) -> str:
    """Return a union in TypeScript. The long ones have a name."""
    structs = {member.cls for member in shape.types if isinstance(member, shapes.StructType)}
    if structs == set(ROOM_COMMANDS):
        return "RoomCommand | null" if shape.includes_none else "RoomCommand"
    if structs == set(CLASS_COMMANDS):
        return "ClassCommand"
    if structs == set(STATES):
        return "State | null"
    return " | ".join(map(_type, shape.types))


def _bracketed(text: str) -> str:
    return f"({text})" if "|" in text or text.startswith("readonly ") else text


def _fields(struct: Struct) -> list[tuple[str, str, bool]]:
    """Return each field's name, its type, and whether it's optional."""
    shape = shapes.type_info(struct)
    assert isinstance(shape, shapes.StructType)
    fields = [(field.encode_name, _type(field.type), not field.required) for field in shape.fields]
    return [(str(shape.tag_field), f'"{shape.tag}"', False), *fields] if shape.tag else fields


def _doc(struct: Struct) -> str:
    return inspect.cleandoc(struct.__doc__ or "").replace("``", "`")


def _declare(struct: Struct) -> str:
    """Declare an interface. Fields with defaults can be missing in requests, but answers are usually complete."""
    optional = struct in _SENT or struct.__struct_config__.omit_defaults
    comment = "".join(f"\n * {line}".rstrip() for line in _doc(struct).splitlines())
    fields = "".join(
        f"  readonly {name}{'?' if optional and has_default else ''}: {kind};\n"
        for name, kind, has_default in _fields(struct)
    )
    return f"/**{comment}\n */\nexport interface {_name(struct)} {{\n{fields}}}\n"


def _change() -> str:
    kinds = " |\n".join(
        f'  {{ readonly at_us: number; readonly kind: "{state.kind}"; readonly id: string;'
        f" readonly fields: {state.__name__} | null }}"
        for state in STATES
    )
    comment = "".join(f"\n * {line}".rstrip() for line in _doc(Change).splitlines())
    return f"/**{comment}\n */\nexport type Change =\n{kinds};\n"


def _answer_type(annotation: object) -> str:
    """Return the type of an HTTP answer in TypeScript. Raises TypeError unless it's made of structs."""
    if get_origin(annotation) is list:
        return f"{_bracketed(_answer_type(*get_args(annotation)))}[]"
    if isinstance(annotation, UnionType):
        return " | ".join(map(_answer_type, get_args(annotation)))
    if isinstance(annotation, type) and issubclass(annotation, msgspec.Struct):
        return _name(annotation)
    raise TypeError(f"an answer has to be a struct, not {annotation}")


def _structs_in(annotation: object) -> Iterator[Struct]:
    """Yield the structs that a type names, but not those in their fields."""
    if isinstance(annotation, type) and issubclass(annotation, msgspec.Struct):
        yield annotation
    for argument in get_args(annotation):
        yield from _structs_in(argument)


def _with_contents(roots: Iterable[Struct]) -> list[Struct]:
    """Return structs, and all others in their fields, sorted by name. Raises TypeError if two have the same name."""
    by_name: dict[str, Struct] = {}
    waiting = list(roots)
    while waiting:
        struct = waiting.pop()
        if known := by_name.get(_name(struct)):
            if known is not struct:
                raise TypeError(f"{known} and {struct} have the same name")
            continue
        by_name[_name(struct)] = struct
        for field in msgspec.structs.fields(struct):
            waiting += _structs_in(field.type)
    return [by_name[name] for name in sorted(by_name)]


def _http_answer(answers: dict[str, HttpAnswer]) -> str:
    """Declare the type that finds the answer to a request."""
    # A placeholder also matches slashes, so longer paths have to come first.
    requests = sorted(answers, key=lambda request: (-request.count("/"), request.count("<"), request))
    cases = ""
    for request in requests:
        answer = answers[request]
        pattern = re.sub(r"<[\w:]+>", "${string}", request.replace(" /", " "))
        value = _answer_type(answer.value)
        if answer.is_stream:
            value = f"({_bracketed(value)} & {{ readonly done: true }})"
        if answer.parts:
            value = f"{_answer_type(answer.parts)} | {value}"
        cases += f"  Request extends `{pattern}` ? {value} :\n"
    return (
        '/** The JSON that answers a request such as "GET guarantees?n=3", or each line of its stream. */\n'
        "export type HttpAnswer<Request extends string> =\n"
        "  Request extends `${infer WithoutQuery}?${string}` ? HttpAnswer<WithoutQuery> :\n"
        f"{cases}  unknown;\n"
    )


def types() -> str:
    """Return the TypeScript declarations of all messages, and of all answers to HTTP requests."""
    answers = http_answers()
    answered = [
        struct for answer in answers.values() for struct in (*_structs_in(answer.value), *_structs_in(answer.parts))
    ]
    structs = _with_contents((*_RECEIVED, *_SENT, *_IN_PAGES, *answered))

    parts = ["// Generated by `make generate` from the structs in webapp/ and engine/. Don't edit.\n"]
    parts += [_change() if struct is Change else _declare(struct) for struct in structs]
    kinds = "".join(f"  readonly {state.kind}: {state.__name__};\n" for state in STATES)
    parts.append(f"/** The state of each kind of entity. */\nexport interface States {{\n{kinds}}}\n")
    parts.append(_http_answer(answers))
    for union, commands in (("RoomCommand", ROOM_COMMANDS), ("ClassCommand", CLASS_COMMANDS)):
        parts.append(f"export type {union} =\n" + " |\n".join(f"  {_name(c)}" for c in commands) + ";\n")
    return "\n".join(parts)


def operations() -> str:
    """Return the table of operations as a script."""
    rows = msgspec.json.format(msgspec.json.encode(OPERATION_TYPES)).decode()
    return (
        "// Generated by `make generate` from engine/model/operations.py. Don't edit.\n"
        '/** @import { OperationState, OperationType } from "../wire.js" */\n\n'
        '/** @type {Record<OperationState["type"], OperationType>} */\n'
        f"export const OPERATION_TYPES = {rows};\n"
    )


def guarantees() -> str:
    """Return the text of docs/reference/guarantees.md."""
    common = [fault for fault in RULES[0].faults if all(fault in rule.faults for rule in RULES)]
    parts = [
        "# Guarantees\n",
        "<!-- `make generate` generates this page from engine/protocols/*/guarantees.py. Don't edit it. -->\n",
        "Which settings give you which guarantee? If a cluster meets all [needs](#needs) of a row, the guarantee holds"
        f" in every run, despite {_names(common)}, and the faults in the last column. If one need is missing, some run"
        " violates it. So does each [exception](#fine-print). To watch one, open *Fine print* on the sandbox's"
        " guarantees card, and click *Show me*.\n",
        "All guarantees assume that no write has its own timestamp, and all but “Stays deleted” that no tombstone is"
        " purgeable. What a compare-and-set finds doesn't count as a read, except for linearizability.\n",
        "The members change when you add or remove a node, or change n. A row can only hold if its needs are still met"
        " afterward: with a leader and four nodes, w = 2 is no longer a majority. If you change w or r but not n, no"
        " data moves, so a read can miss an earlier write. Promoting a leader by hand is a failover, too.\n",
        "With `cassandra`, a row also covers requests whose own level asks for more, but not for less. It covers"
        " another number of copies only with `moves_data`. Cassandra itself leaves the data where it is, so reads can"
        " miss earlier writes until a repair.\n",
        "With `cassandra`, “member changes” only holds in the simulation. A real Cassandra has"
        " [two exceptions](../ideas/simplifications.md#cassandra). After `nodetool removenode` for a dead node, a read"
        " at QUORUM can miss a write at QUORUM. And a former replica keeps its rows until `nodetool cleanup`, so"
        " deleted values can come back.\n",
    ]
    for guarantee, meaning in GUARANTEES.items():
        rows = [_rule_row(rule, common) for rule in RULES if rule.guarantee == guarantee]
        exceptions = _names(name for name, caveat in CAVEATS.items() if guarantee in caveat.guarantees)
        parts += [
            f"## {_names([guarantee]).capitalize()}\n",
            f"{meaning} Exceptions: {exceptions or 'none'}.\n",
            table(("strategy", "needs", "also holds despite"), rows),
        ]
    for title, terms in (("Needs", NEEDS), ("Fine print", CAVEATS)):
        parts += [f"## {title}\n", "".join(f"- **{_names([name])}:** {term.meaning}\n" for name, term in terms.items())]
    parts += [
        "## Crashes\n",
        "This is how many nodes can be down at the same time while reads and writes still succeed, whichever nodes they"
        " are. The examples have five nodes."
        " With data centers, it's the number for the place that can spare the fewest.\n",
        table(("settings", "reads survive", "writes survive"), map(_survived, _EXAMPLES)),
    ]
    return "\n".join(parts)


def _rule_row(rule: Rule, common_faults: Collection[str]) -> tuple[str, str, str]:
    """Return a rule's strategies, its needs, and the faults that it tolerates in addition to the common ones."""
    strategies = " or ".join(f"`{name}`" for name in rule.strategies)
    if rule.datatype != "register":
        strategies += f", a {rule.datatype}"
    needs = _names(rule.needs)
    if rule.is_local:
        needs += ", all coordinators in one data center"
    faults = _names(fault for fault in rule.faults if fault not in common_faults)
    if "cassandra" in rule.strategies:
        faults = faults.replace("member changes", "member changes (only simulated)")
    return strategies, needs, faults


def _names(codes: Iterable[str]) -> str:
    return ", ".join(codes).replace("_", " ")


_EXAMPLES: tuple[dict[str, object], ...] = (
    {"n": 3, "w": 2, "r": 2},
    {"n": 3, "w": 1, "r": 1, "versions": "counter"},
    {"n": 3, "w": 3, "r": 1, "versions": "counter"},
    {"n": 3, "w": 2, "r": 2, "sloppy": True},
    {"n": 3, "strategy": "cassandra", "versions": "clock", "write_level": "QUORUM", "read_level": "ONE"},
    {"w": 3, "strategy": "leader"},
    {"w": 3, "strategy": "leader", "failover_us": 50_000},
)


def _survived(settings: dict[str, object]) -> tuple[str, str, str]:
    scenario = Scenario(name="", title="", claim="", nodes=5, settings=msgspec.convert(settings, Configure))
    crashes = survives(first_settings(scenario))
    return ", ".join(f"{name} = {value}" for name, value in settings.items()), str(crashes.reads), str(crashes.writes)


def measured() -> str:
    """Run the built-in lessons, and return the numbers that their files don't state, as JSON."""
    results = {lesson.slug: lesson.measure() for lesson in Library(SHIPPED) if lesson.measure()}
    return msgspec.json.format(msgspec.json.encode(results).decode()) + "\n"


FILES = {
    "webapp/content/lessons/measured.json": measured,
    "static/js/model/operation_types.js": operations,
    "static/essay/opening.json": figures.first_file,
    "static/essay/figures.json": figures.second_file,
    "static/essay/running.json": running.running_file,
    "docs/ideas/real-databases.md": report.page,
    "docs/reference/guarantees.md": guarantees,
    "docs/reference/python.md": reference.python,
}

# tsconfig.json lets scripts import it as static/js/wire.js. In static/, it would get into wheels and the bundles' hash.
TYPES_FILE = ROOT / "dist" / "types" / "wire.d.ts"

if __name__ == "__main__":
    TYPES_FILE.parent.mkdir(parents=True, exist_ok=True)
    TYPES_FILE.write_text(types(), encoding="utf-8", newline="\n")
    if "--only-types" not in sys.argv:
        for file, generate in FILES.items():
            (ROOT / file).write_text(generate(), encoding="utf-8", newline="\n")
