"""Read histories from a run's changes and from JSON lines."""

import pickle
import re

import msgspec
import pytest

from engine import Scenario, Simulation
from engine.checks import HistoryError, Operation, from_changes, from_json, linearizable, to_json
from engine.checks.history import TIME_MAX, Note, beginning_with, clipped, quoted, stray_expiry
from engine.checks.linearizability.monitor import Monitor
from engine.model.changes import Change, OperationState
from engine.model.commands import Configure, Crash, Workload, Write
from engine.model.outcomes import OUTCOMES
from engine.model.values import Version
from tests.support.catalog import facts
from tests.support.check_codes import NOTES, REASONS, REFUSED
from tests.support.history_files import error_in
from tests.support.short_histories import story
from webapp.i18n.catalog import ENGLISH, sentence


def change(
    at_us: int, name: str, kind: str, value: str | None, code: str = "pending", write: str | None = None
) -> Change:
    """A state of an operation that was invoked at 10 times the number in its name."""
    outcome = OUTCOMES[code].word
    state = OperationState(
        client="A",
        type="write" if kind == "write" else "read",
        key="x",
        value=value,
        version=Version(1, "A") if value else None,
        write=name if kind == "write" else write,
        asked=("n1",),
        needed=1,
        round=1,
        answers=(),
        outcome=outcome,
        code=code,
        winner=None,
        invoked_us=10 * int(name[2:]),
        responded_us=None if outcome == "pending" else at_us,
    )
    return Change(at_us, "operation", name, state)


BEGUN = change(10, "op1", "write", "apple")
ACKED = change(15, "op1", "write", "apple", "quorum_reached")
SEEN = change(25, "op2", "read", "apple", "quorum_reached", "op1")
EMPTY = change(25, "op2", "read", None, "quorum_reached")


def test_an_acknowledged_write_and_a_read() -> None:
    assert from_changes([BEGUN, ACKED, change(20, "op2", "read", None), SEEN]) == [
        Operation("op1", "A", "write", "x", "apple", 10, 15, "apple", Version(1, "A"), source="op1"),
        Operation("op2", "A", "read", "x", "apple", 20, 25, "apple", Version(1, "A"), source="op1"),
    ]


def test_the_last_state_counts_and_late_answers_change_nothing() -> None:
    late = Change(99, "operation", "op1", ACKED.fields)
    assert from_changes([BEGUN, ACKED, late]) == from_changes([ACKED])


FAILURES = [code for code, outcome in OUTCOMES.items() if outcome.word in ("fail", "unknown")]


@pytest.mark.parametrize("code", [code for code in FAILURES if OUTCOMES[code].definite])
def test_a_write_that_was_refused_never_takes_effect(code: str) -> None:
    failed = change(28, "op1", "write", "apple", code)
    assert from_changes([BEGUN, failed]) == []
    monitor = Monitor()
    assert [monitor.observe_change(step).word for step in (BEGUN, SEEN, failed)] == ["ok", "ok", "violated"]


@pytest.mark.parametrize("code", [code for code in FAILURES if not OUTCOMES[code].definite])
def test_a_write_without_ok_may_take_effect_later(code: str) -> None:
    failed = change(15, "op1", "write", "apple", code)
    (write,) = from_changes([BEGUN, failed])
    assert write.end_us is None
    for read in (EMPTY, SEEN):
        assert linearizable(from_changes([BEGUN, failed, read])).word == "ok"
        monitor = Monitor()
        assert [monitor.observe_change(change).word for change in (BEGUN, failed, read)] == ["ok"] * 3


def test_reads_without_ok_are_left_out() -> None:
    assert from_changes([change(20, "op2", "read", None)]) == []
    assert from_changes([change(20, "op2", "read", None, "timeout")]) == []


def test_a_live_monitor_agrees_with_the_history() -> None:
    run = [
        BEGUN,
        ACKED,
        change(20, "op2", "read", None),
        EMPTY,
        Change(26, "operation", "op2", EMPTY.fields),
        change(30, "op3", "read", None),
        change(35, "op3", "read", "apple", "quorum_reached", "op1"),
    ]
    monitor = Monitor()
    for count, step in enumerate(run, start=1):
        assert monitor.observe_change(step) == linearizable(from_changes(run[:count]))
    assert monitor.verdict.code == "stale_read_initial"


def test_a_write_can_be_read_before_it_is_acknowledged() -> None:
    monitor = Monitor()
    early = change(25, "op2", "read", "apple", "quorum_reached", "op1")
    acked = change(28, "op1", "write", "apple", "quorum_reached")
    old = change(35, "op3", "read", None, "quorum_reached")
    codes = [monitor.observe_change(step).code for step in (BEGUN, early, acked, old)]
    assert codes == ["linearizable", "linearizable", "linearizable", "stale_read_initial"]


def test_responses_are_in_order_of_time() -> None:
    monitor = Monitor()
    monitor.observe(Operation("2", "A", "read", "x", None, 5, 9))
    with pytest.raises(HistoryError) as refused:
        monitor.observe(Operation("1", "B", "read", "x", None, 0, 8))
    assert refused.value.args == ("time_runs_forward", "end_us", {"value": 8, "min": 9})
    with pytest.raises(HistoryError) as refused:
        monitor.observe(Operation("3", "B", "read", "x", None, 0, None))
    assert refused.value.args == ("no_response", "end_us", {})


@pytest.mark.parametrize(
    ("code", "kind", "value", "start_us", "end_us"),
    [
        ("unknown_op", "erase", 1, 0, 1),
        ("write_of_nothing", "write", None, 0, 1),
        ("ends_before_start", "read", 1, 5, 4),
        ("out_of_range", "read", 1, -(2**63), 4),
        ("out_of_range", "read", 1, 0, 2**63),
    ],
)
def test_impossible_operations_are_refused(code: str, kind: str, value: int | None, start_us: int, end_us: int) -> None:
    with pytest.raises(HistoryError) as refused:
        Operation("1", "A", kind, "x", value, start_us, end_us)
    assert refused.value.code == code
    assert sentence(f"check.refused.{code}", refused.value.facts)


OP = b'{"client": 0, "op": "w", "value": 1, "start": 0, "end": 5}'


def test_a_line_of_json() -> None:
    history = from_json(
        b'{"id": "h1", "ops": [%s, {"client": "B", "op": "r", "value": null, "start": 6, "end": null, "key": "y"}]}'
        % OP
    )
    assert history.id == "h1"
    assert history.operations == [
        Operation("ops[0]", "0", "write", "x", 1, 0, 5),
        Operation("ops[1]", "B", "read", "y", None, 6, None),
    ]


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        (b"", "This isn’t valid JSON. It may be cut off."),
        (b"[]", "This isn’t a history. "),
        (b'{"ops": []}', "id is missing."),
        (b'{"id": "h", "ops": 3}', "ops must be a list."),
        (b'{"id": "h", "ops": [], "start": 0}', "Unknown field: start. Choose from id, ops, initial, linearizable."),
        (b'{"id": "h", "ops": [{"client": 0}]}', "ops[0].op is missing."),
        (OP.replace(b"0,", b"0.5,", 1), "ops[0].client must be a whole number or text."),
        (OP.replace(b"5", b'"5"'), "ops[0].end must be a whole number."),
        (
            OP.replace(b"}", b', "typ": "fail"}'),
            "Unknown field: ops[0].typ. Choose from client, op, value, start, end, type, key, version, siblings, "
            "expires.",
        ),
        (OP.replace(b'"end": 5', b'"end": 9223372036854775808'), "ops[0].end is 9223372036854775808. It must be "),
        (
            OP.replace(b'"w"', b'"erase"'),
            "ops[0].op is erase. It must be one of r, w, d, i, a, x, e, cas, append, put, refused, maybe.",
        ),
        (
            OP.replace(b'"w"', b'"cas"'),
            "ops[0].value must be [old, new] for cas, and a single value for any other operation.",
        ),
        (
            OP.replace(b'"w"', b'"put"'),
            "ops[0].version is missing. This operation has to name the version that it replaces.",
        ),
        (
            OP.replace(b'"start": 0', b'"start": 6'),
            "ops[0].end is 5, before the start at 6. It must be null or at least 6.",
        ),
        (
            OP.replace(b'"end": 5', b'"end": null, "type": "ok"'),
            "ops[0].end is missing, but the operation ended with ok.",
        ),
        (OP.replace(b'"value": 1', b'"value": null'), "ops[0].value is missing. This operation needs a value."),
        (b'"\xff"', "This isn’t a history. "),
        (OP.replace(b"}", b', "type": "done"}'), "ops[0].type is done. It must be one of ok, fail, info."),
        (OP.replace(b": 1,", b": [1],"), "ops[0].value must be [old, new] for cas, "),
    ],
)
def test_an_invalid_line(line: bytes, expected: str) -> None:
    if line.startswith(b'{"client"'):
        line = b'{"id": "h", "ops": [' + line + b"]}"
    with pytest.raises(HistoryError) as refused:
        from_json(line)
    text = sentence(f"check.refused.{refused.value.code}", refused.value.facts)
    assert text.startswith(expected) if expected.endswith(" ") else text == expected


def test_every_reason_has_a_sentence_with_exactly_its_facts() -> None:
    words = {code: text for code, text in ENGLISH.words.items() if code.startswith("check.")}
    known = {f"check.{code}": names for code, names in REASONS.items()}
    known |= {f"check.refused.{code}": names for code, names in REFUSED.items()}
    known |= {f"check.note.{code}": names for code, names in NOTES.items()}
    variant = re.compile(r"(\.\w+=[^.]*)?(\.one)?$")
    assert {variant.sub("", code) for code in words} == set(known)
    for code, text in words.items():
        assert facts(text) <= set(known[variant.sub("", code)]), code


# JSON lines


def test_a_line_has_the_fields_of_the_checker_and_no_line_break() -> None:
    done = from_changes([BEGUN, ACKED, change(20, "op2", "read", None), SEEN, change(30, "op3", "write", "pear")])
    assert to_json("run 7", done).decode() == (
        '{"id":"run 7","ops":['
        '{"client":"A","op":"w","value":"apple","start":10,"end":15,"key":"x"},'
        '{"client":"A","op":"r","value":"apple","start":20,"end":25,"key":"x"},'
        '{"client":"A","op":"w","value":"pear","start":30,"end":null,"key":"x"}]}'
    )


@pytest.mark.parametrize(
    "settings",
    [Configure(w=1, r=1), Configure(), Configure(versions="vector", retries=1)],
    ids=["stale", "strict", "siblings"],
)
def test_the_verdict_is_the_same_after_export_and_import(settings: Configure) -> None:
    sim = Simulation(Scenario(name="t", title="", claim="", nodes=3, settings=settings), seed=1)
    sim.apply(Workload(200, 0.5, 2))
    sim.run_until(100_000)
    sim.apply(Crash("n1"))
    sim.apply(Crash("n2"))
    sim.run_until(200_000)
    sim.apply(Write("A", "x", "last"))
    history = from_changes(sim.take_changes())
    back = from_json(to_json(3, history))
    assert back.id == 3
    plain = [
        msgspec.structs.replace(operation, id=f"ops[{place}]", version=None, shown=None, source=None)
        for place, operation in enumerate(history)
    ]
    assert back.operations == plain
    assert {operation.end_us is None for operation in plain} == {True, False}
    verdict, again = linearizable(history), linearizable(back.operations)
    unquoted = {name: fact.strip('"') if isinstance(fact, str) else fact for name, fact in again.facts.items()}
    assert (verdict.word, verdict.code, verdict.facts) == (again.word, again.code, unquoted)


def line(*ops: str, rest: str = "") -> bytes:
    """A history of operations, each invoked after the previous one."""
    lines = (f'{{"client": "A", "start": {2 * at}, "end": {2 * at + 1}, {op}}}' for at, op in enumerate(ops))
    return f'{{"id": 1, "ops": [{", ".join(lines)}]{rest}}}'.encode()


WRITE_1, WRITE_2, READ_1, READ_2, READ_NOTHING = (
    f'"op": "{op}", "value": {value}' for op, value in (("w", 1), ("w", 2), ("r", 1), ("r", 2), ("r", "null"))
)


@pytest.mark.parametrize(
    ("history", "word"),
    [
        (line(WRITE_1, WRITE_2, READ_1), "violated"),
        # It definitely didn't happen.
        (line(WRITE_1, WRITE_2 + ', "type": "fail"', READ_1), "ok"),
        (line(WRITE_1, WRITE_2 + ', "type": "fail"', READ_2), "violated"),
        # No one knows.
        (line(WRITE_1, WRITE_2 + ', "type": "info"', READ_1), "ok"),
        (line(WRITE_1, WRITE_2 + ', "type": "info"', READ_2), "ok"),
        (line(READ_1, rest=', "initial": 1'), "ok"),
        (line(READ_NOTHING, WRITE_2, rest=', "initial": 1'), "ok"),
        (line(READ_NOTHING, rest=', "initial": 1'), "ok"),
        (line(WRITE_2, READ_1, rest=', "initial": 1'), "violated"),
        (line(WRITE_1, '"op": "cas", "value": [1, 2]', READ_2), "ok"),
        (line(WRITE_1, '"op": "cas", "value": [1, 2]', READ_1), "violated"),
        (line(WRITE_1, WRITE_1, READ_1), "ok"),
    ],
)
def test_outcomes_and_initial_values_matter(history: bytes, word: str) -> None:
    assert linearizable(from_json(history).operations).word == word


def test_times_in_nanoseconds_are_exact() -> None:
    """Floating-point numbers can't tell the two moments apart."""
    start = 1_734_637_823_123_456_789
    ops = f'{{"client": 0, "op": "w", "value": 1, "start": {start - 9}, "end": {start}}},'
    ops += f'{{"client": 1, "op": "r", "value": null, "start": {start + 1}, "end": {start + 9}}}'
    assert float(start) == float(start + 1)
    assert linearizable(from_json(f'{{"id": 1, "ops": [{ops}]}}').operations).word == "violated"
    assert (
        linearizable(from_json(f'{{"id": 1, "ops": [{ops.replace(str(start + 1), str(start))}]}}').operations).word
        == "ok"
    )


@pytest.mark.parametrize(("extra", "field"), [('"expires": 0', "ops[0].expires"), ('"siblings": 0', "ops[0].siblings")])
def test_optional_fields_are_validated(extra: str, field: str) -> None:
    line = f'{{"id": 1, "ops": [{{"client": "A", "op": "r", "value": null, "start": 1, "end": 2, {extra}}}]}}'
    with pytest.raises(HistoryError) as refused:
        from_json(line.encode())
    assert refused.value.field == field


@pytest.mark.parametrize(
    ("text", "error"),
    [
        (line(WRITE_1 + ', "siblings": 2'), "out_of_range ops[0].siblings value=2 min=1 max=1"),
        (line(READ_1 + ', "siblings": 0'), f"out_of_range ops[0].siblings value=0 min=1 max={TIME_MAX}"),
        (
            line(READ_1 + f', "start": {2**63}'),
            f"out_of_range ops[0].start value={2**63} min={-TIME_MAX} max={TIME_MAX}",
        ),
        (line(READ_1 + f', "end": {2**63}'), f"out_of_range ops[0].end value={2**63} min={-TIME_MAX} max={TIME_MAX}"),
        (line(READ_1 + ', "key": 1'), "not_text ops[0].key"),
        (line('"op": "d", "value": 1'), "takes_no_value ops[0].value kind=delete"),
        (line('"op": "refused", "value": 1'), "no_version ops[0].version"),
        (line('"op": "maybe", "value": 1'), "no_version ops[0].version"),
        (line(f'"op": "w", "value": {-(10**20)}'), "too_many_digits ops[0].value max=20"),
        (line(f'"op": "cas", "value": [{10**20}, 1]'), "too_many_digits ops[0].value max=20"),
        (line(READ_1 + f', "version": {10**20}'), "too_many_digits ops[0].version max=20"),
        (line(READ_1, rest=f', "initial": {10**20}'), "too_many_digits initial max=20"),
        pytest.param(line(READ_1, rest=f', "initial": {"9" * 5000}'), "too_many_digits initial max=20", id="huge"),
        (line(READ_1, rest=', "linearizable": 1'), "not_true_or_false linearizable"),
        (line(READ_1 + ', "expires": 0'), "not_an_expiry ops[0].expires"),
        pytest.param(b'{"ops": ' + b"[" * 1_000_000, "too_deep", id="deep"),
    ],
)
def test_an_error_has_its_field_and_its_facts(text: bytes, error: str) -> None:
    assert error_in(text) == f"1: {error}"


def test_an_error_survives_the_way_from_another_process() -> None:
    with pytest.raises(HistoryError) as refused:
        from_json(b'{"id": "\xff"}')
    error = pickle.loads(pickle.dumps(refused.value.at(3)))
    assert (error.args, error.line, error.count) == (("not_utf8", "", {}), 3, 1)


@pytest.mark.parametrize("at_us", [-TIME_MAX, TIME_MAX])
def test_the_extreme_times_are_allowed(at_us: int) -> None:
    assert Operation("1", "A", "delete", "x", "", at_us, at_us).end_us == at_us


@pytest.mark.parametrize(
    ("text", "is_stray"),
    [
        ("w(a) 2-3, expiry(1) 2-?", False),
        ("w(a) 2-3, expiry(1) 1-?", True),
        ("w(a) 2-3, expiry(1) 4-5", True),
        ("w(a) 2-3, expiry(1) 4-? on y", True),
        ("d() 2-3, expiry(1) 4-?", True),
    ],
)
def test_an_expiry_follows_a_write_of_its_key_and_never_ends(text: str, is_stray: bool) -> None:
    history = story(text)
    assert stray_expiry(history) == (history[1] if is_stray else None)


def test_a_sentence_shows_both_ends_of_a_long_value() -> None:
    digits = "0123456789" * 4
    assert clipped(digits) == digits
    assert clipped(digits + "\x1b") == "0123456789…2345678901234567890123456789\N{REPLACEMENT CHARACTER}"
    assert [quoted(value) for value in (1, "1", None)] == [1, '"1"', ""]


def test_the_initial_value_is_written_to_each_key_before_everything_else() -> None:
    history = story("r() 7-8, r() 5-6 on y")
    writes = [Operation("initial", "initial", "write", key, 0, 4, 4) for key in "xy"]
    assert beginning_with(0, history) == writes + history
    assert beginning_with(0, []) == []


def test_an_export_keeps_the_optional_fields() -> None:
    history = beginning_with("i", story("cas(i>a) 0-1, put(1>b) 2-3, r(a|b) 4-5, expiry(2) 6-?"))
    exported = to_json(1, history)
    initial, cas, put, siblings, expiry = from_json(exported).operations
    assert (initial, cas.expected, put.expected, siblings.siblings, expiry.expires) == (history[0], "i", 1, 2, put.id)
    assert exported.count(b"version") == 1


def test_a_failed_operation_is_kept_apart() -> None:
    history = from_json(line(WRITE_1 + ', "type": "fail"', WRITE_2 + ', "type": "ok"'))
    assert [[write.value for write in writes] for writes in (history.failed, history.operations)] == [[1], [2]]


def test_a_field_that_only_some_operations_lack_gets_a_note() -> None:
    def notes(*ops: str) -> list[Note]:
        return from_json(line(*ops)).notes

    with_key = READ_1 + ', "key": "k"'
    assert notes(with_key, READ_1, READ_1) == [Note("no_key", {"count": 2, "first": "ops[1]", "key": "x"})]
    assert notes(READ_1) == notes(with_key) == notes(READ_1 + ', "key": "x"', READ_1) == []
    with_version = READ_1 + ', "version": 0'
    assert notes(with_version, READ_1, READ_1) == [Note("no_version", {"count": 2, "first": "ops[1]"})]
    assert notes(with_version, WRITE_1, READ_1 + ', "end": null') == []


def test_a_number_may_have_20_digits() -> None:
    assert from_json(line(f'"op": "w", "value": {10**20 - 1}')).operations[0].value == 10**20 - 1


def test_an_unknown_kind_is_refused_with_the_known_ones() -> None:
    with pytest.raises(HistoryError) as refused:
        story("erase() 0-1")
    assert refused.value.field == "kind"
    assert str(refused.value.facts["known"]).startswith("read, write, ")
