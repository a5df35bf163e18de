"""What Jepsen and Maelstrom leave in their store folder, and what a verdict on it says."""

import io
import json
from pathlib import Path

import pytest
from click.testing import CliRunner
from hypothesis import given

import quorumscope as qs
from engine.checks import History, HistoryError, Operation
from engine.checks.formats import parse_value, read_histories
from engine.checks.formats.edn import read_forms
from engine.checks.formats.jepsen import write_edn
from engine.checks.history import TIME_MAX, Note
from tests.support.history_files import (
    ANALYSIS,
    CRASH,
    EVENTS,
    PREFIXES,
    READ_1,
    READ_NIL,
    WRITE_1,
    edn,
    error_in,
    read,
)
from tests.support.random_histories import histories
from tests.support.short_histories import story
from webapp.cli.check import check
from webapp.histories.verdicts import Coverage, error_sentence, judge, witness_of


def summary(text: str) -> tuple[str, Coverage, list[str]]:
    judgment = judge(read(text))
    return judgment.verdict.word, judgment.coverage, [note.code for note in judgment.notes]


def refusal(text: str) -> str:
    ((line, error),) = read_histories(io.StringIO(text), "it")
    assert isinstance(error, HistoryError)
    return error_sentence("it", line, error).removeprefix("it, ")


@pytest.mark.parametrize("prefix", PREFIXES)
@pytest.mark.parametrize(("gap", "end"), [("\t", "\n"), ("    ", "\r\n")])
def test_a_log_with_faults_stack_traces_and_an_analysis(prefix: str, gap: str, end: str) -> None:
    events = [prefix + event.replace("\t", gap) for event in EVENTS]
    text = end.join(["INFO jepsen.core - Running test", *events[:7], *CRASH, *events[7:], *ANALYSIS, ""])
    assert summary(text) == ("violated", Coverage(5, 1, 1), [])


def test_history_txt_and_a_log_as_json() -> None:
    lines = [*EVENTS[:8], "  Detail: the error's second line", *EVENTS[8:], ""]
    assert summary("\n".join(lines)) == ("violated", Coverage(5, 1, 1), [])
    records = [{"logger_name": "jepsen.core", "message": "Running test:\n{:name 1}"}]
    records += [{"level": "INFO", "logger_name": "jepsen.util", "message": event} for event in EVENTS]
    assert summary("\n".join(map(json.dumps, records))) == ("violated", Coverage(5, 1, 1), [])


@pytest.mark.parametrize("prefix", ["", *PREFIXES])
def test_a_log_of_a_counter_is_not_about_registers(prefix: str) -> None:
    assert "line 1: :f is :add. The checker only knows" in refusal(f"{prefix}0 :invoke :add 1\n{prefix}0 :ok :add 1\n")


def test_a_log_names_the_lines_that_it_skips() -> None:
    events = [PREFIXES[0] + event for event in EVENTS[:3]]
    (note,) = read("\n".join([*events, "what's this?", "INFO  jepsen.ut", ""])).notes
    assert (note.code, note.facts) == ("skipped_lines", {"count": 2, "line": 4, "value": "what's this?"})
    assert refusal("\n".join([*events, *EVENTS[:3]])).startswith(
        "line 4: “0\t:invoke\t:write\t[7 1]” has another prefix"
    )


def test_a_value_at_the_very_end_may_be_cut_off() -> None:
    text = "0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :read nil\n0 :ok :read 1"
    assert (summary(text)[2], summary(text + "\n")[2]) == (["no_line_break"], [])


def test_an_exception_in_an_event_is_only_passed_over() -> None:
    exception = r"""{:via [{:type java.io.IOException, :at [a.b$fn__1 invoke "b.clj" 3]}], :data {1.5 ##Inf, [1] 1/3,
        :in #object[java.lang.Thread 0x5f "T\u00e9\"]"], :at #inst "never", :c \], :re #"a+", :big 1e999999999M}}"""
    text = edn(*WRITE_1, "2 invoke write 2", f"2 info write 2, :exception #error {exception} #_ :gone", *READ_NIL)
    assert summary(text) == ("violated", Coverage(3, 0, 1), [])


def test_edn_has_the_values_of_json() -> None:
    text = r'[nil -1 +2 3N "a\n\u00e9\ud83d\ude00" (#_ #_ 1 2 3)] ; [' + "\n#tag {:a {:b 1}}"
    assert list(read_forms(text)) == [(1, [None, -1, 2, 3, "a\né😀", [3]]), (2, {"a": {"b": 1}})]


@pytest.mark.parametrize("cas", [":value [:k [1 2]]", ":value [:k 1 2]", ":key :k, :value [1 2]"])
def test_compare_and_set_with_a_key(cas: str) -> None:
    (operation,) = read(
        "".join(f"{{:process :a, :type :{how}, :f :cas, {cas}}}" for how in ("invoke", "ok"))
    ).operations
    assert operation == Operation("0", "a", "cas", "k", 2, 0, 1, expected=1)


@pytest.mark.parametrize(
    ("events", "expected"),
    [
        (["0 invoke txn [[:r 1 nil]]", "0 ok txn [[:r 1 2]]"], "line 1: :f is :txn. The checker only knows"),
        ([*READ_NIL, ":a invoke enqueue 1"], "line 3: :f is :enqueue. The checker only knows"),
        (["0 invoke read nil", "0 ok read #{1 2}"], "line 2: :value is #{…}. The checker only knows registers"),
        (["0 invoke read nil", "0 ok read {:a [1]}"], "line 2: :value is {:a [1]}."),
        (
            [*WRITE_1, "0 invoke read nil", "0 ok read [1 2]"],
            "line 4: This operation and the one in line 1 don’t fit",
        ),
        (["0 invoke write 1e999999999M"], "line 1: :value is 1e999999999M."),
        ([f"0 invoke write 0x{'f' * 6000}"], "line 1: :value is 0xffffffff…"),
        (["0 call write 1", "0 ok write 1"], "line 1: :type is :call. It must be one of :invoke, :ok, :fail, :info."),
        ([":nemesis info kill nil"], "line 1: There are no operations to check."),
        ([*WRITE_1, ":nemesis ok read 2"], "line 3: Process nemesis completes an operation that it didn’t invoke."),
        (["0 invoke write 1", "0 invoke write 2"], "line 2: Process 0 invokes an operation, but the one in line 1"),
        (["0 invoke write 1", "0 ok write 2"], "line 2: Process 0 completes a different operation"),
        (["0 invoke read [1 nil]", "0 ok read [2 nil]"], "line 2: Process 0 completes a different operation"),
    ],
)
def test_a_refusal_names_the_line_and_the_reason(events: list[str], expected: str) -> None:
    assert refusal(edn(*events)).startswith(expected)


@pytest.mark.parametrize("text", ["[]", "; nothing\n", '{"id": 1, "ops": []}', "INFO jepsen.core - Run complete\n"])
def test_a_file_without_operations_is_an_error(text: str) -> None:
    assert refusal(text) == "line 1: There are no operations to check."


def test_the_same_error_appears_once_with_its_count() -> None:
    event = {"process": 0, "type": "invoke", "f": "add", "value": 1}
    for text in (json.dumps([event] * 70, indent=1), '{"id": 1, "ops": [{}]}\n' * 70, "#\n|-Q-|\n" * 70):
        assert refusal(text).endswith(". This error occurs 70 times.")


@given(histories("register"))
def test_no_proof_has_an_operation_that_began_after_the_violation(operations: list[Operation]) -> None:
    late = [Operation(f"late{value}", "B", "write", "x", value, 30, 31) for value in range(3)]
    texts = [Operation(f"text{value}", "B", "write", "x", str(value), 30, 31) for value in range(3)]
    history = History("it", operations + texts, failed=late)
    verdict = judge(history).verdict
    assert all(op.start_us < 30 for op in witness_of(history, verdict))


@pytest.mark.parametrize(
    ("text", "value"),
    [
        (edn("1 invoke read nil", "1 ok read 0", *WRITE_1, *READ_1), "0"),
        ("0 :invoke :cas [5 1]\n0 :ok :cas [5 1]\n", "5"),
        ("|-Rxa-| |-Wxb-|", '"a"'),
        ('{"id": 1, "ops": [{"client": 0, "op": "r", "value": "1", "start": 0, "end": 1}], "initial": 1}', '"1"'),
    ],
)
def test_another_initial_value_is_suggested_and_works(text: str, value: str, tmp_path: Path) -> None:
    file = tmp_path / "it"
    file.write_text(text)
    (verdict,) = map(qs.check, qs.read_histories(file))
    assert verdict.notes == (f"With the initial value {value}, the operations on x would be linearizable.",)
    assert all(map(qs.check, qs.read_histories(file, initial=parse_value(value))))
    statuses = [CliRunner().invoke(check, [str(file), *more]) for more in ([], ["--initial", value])]
    assert [result.exit_code for result in statuses] == [1, 0]


def test_an_initial_value_does_not_explain_everything(tmp_path: Path) -> None:
    assert summary("|-Rx0-| |-Wx1-| |-Rx0-|")[::2] == ("violated", [])
    (tmp_path / "it").write_text(edn(*READ_NIL))
    (verdict,) = map(qs.check, qs.read_histories(tmp_path / "it", initial=0))
    assert verdict.sentence == "Client 1 read x and got nothing, but its initial value is 0."


def test_a_history_without_answers_is_unknown_everywhere(tmp_path: Path) -> None:
    (tmp_path / "it").write_text(edn("0 invoke write 1", "0 info write 1"))
    (verdict,) = map(qs.check, qs.read_histories(tmp_path / "it"))
    result = CliRunner().invoke(check, [str(tmp_path / "it")])
    assert (verdict.word, verdict.operations, result.exit_code) == ("unknown", 1, 3)
    assert result.stdout.endswith(f": unknown (1 operation checked, including 1 unanswered)\n  {verdict.sentence}\n")
    assert summary(edn("0 invoke write 1", "0 fail write 1")) == ("unknown", Coverage(1, 1, 0), [])


def test_an_export_keeps_the_name_of_its_only_key() -> None:
    write = Operation("op1", "A", "write", "cart", 'a "pear"', 0, 1)
    (back,) = read("\n".join(write_edn([write]))).operations
    assert (back.key, back.value) == ("cart", 'a "pear"')


@pytest.mark.parametrize("prefix", ["", PREFIXES[0], PREFIXES[-1]])
@pytest.mark.parametrize("before", ["2 :fail :cas [3 4]", "2\t:info\t:cas\t[3 4]\t:timeout"])
@pytest.mark.parametrize(
    "form",
    [
        "1 {} :read {}",
        "1 {} read {}",
        "1,:{},:read,{}",
        ":{} :read {}",
        "{{:process 1, :type :{}, :f :read, :value {}}}",
    ],
)
def test_a_whole_damaged_operation_is_never_skipped_silently(prefix: str, before: str, form: str) -> None:
    events = ["0 :invoke :write 1", "0 :ok :write 1", "2 :invoke :cas [3 4]", before]
    events += [form.format("invoke", "nil"), form.format("ok", 7)]
    ((line, found),) = read_histories([f"{prefix}{event}\n" for event in events], "it")
    assert (line if isinstance(found, HistoryError) else found.notes[0].facts["line"]) == 5


def test_anything_else_from_the_logger_of_events_gets_a_note() -> None:
    lines = [PREFIXES[0] + line for line in ("0 :invoke :write 1", "0 :ok :write 1", ":b\t:inv")]
    assert summary("\n".join(lines))[2] == ["skipped_lines"]


@pytest.mark.parametrize(
    ("field", "numbers", "code"), [("time", (3, 4, 1, 2), "time_goes_back"), ("index", (0, 1, 4, 5), "index_jumps")]
)
def test_events_out_of_order_get_a_note(field: str, numbers: tuple[int, ...], code: str) -> None:
    events = zip(("invoke", "ok") * 2, numbers, strict=True)
    text = "".join(f"{{:process 0 :type :{how} :f :write :value 1 :{field} {number}}}\n" for how, number in events)
    assert [(note.code, note.facts) for note in read(text).notes] == [(code, {"count": 1, "line": 3})]


def test_a_composed_nemesis_and_colors_do_no_harm() -> None:
    write = "{:process 0 :type :invoke :f :write :value 1} {:process 0 :type :ok :f :write :value 1}"
    assert summary('{:process :nemesis :type :info :f ["partition" :start]} ' + write)[::2] == ("ok", [])
    log = "".join(f"\x1b[34mINFO\x1b[0;39m jepsen.util - 0 :{how} :write 1\x1b[0m\n" for how in ("invoke", "ok"))
    assert summary(log)[::2] == ("ok", [])


@pytest.mark.parametrize("completion", [":ok :cas false", ":ok :cas [1 2 false]", ":ok :cas [1 2] 3"])
def test_a_success_that_contradicts_itself_is_refused(completion: str) -> None:
    assert refusal(f"0 :invoke :cas [1 2]\n0 {completion}\n").startswith("line 2")


def test_an_error_has_no_control_characters() -> None:
    assert "\x1b" not in refusal("0 :invoke :\x1b[2J 1\n")


def test_each_completion_ends_its_operation_in_its_own_way() -> None:
    invocations = [f"{process} invoke write {process}" for process in range(5)]
    history = read(edn(*invocations, "0 ok write 0", "1 fail write 9", "2 info write 9"))
    assert [(write.value, write.end_us) for write in history.operations] == [(0, 5), (2, None), (3, None), (4, None)]
    assert history.failed == [Operation("1", "1", "write", "x", 1, 1, 6)]
    assert history.notes == [Note("no_completion", {"count": 2, "line": 4})]


@pytest.mark.parametrize(
    ("times", "unit", "starts"),
    [
        ((5, 5, 7, 8), "ns", [5, 7]),
        ((5, 6, 6, 8), None, [0, 2]),
        ((5, "nil", 7, 8), None, [0, 2]),
        ((5, 6, 7, TIME_MAX), None, [0, 2]),
    ],
    ids=["in order", "a tie would hide the order", "a time is missing", "a time is too large"],
)
def test_times_only_count_if_they_agree_with_the_order(times: tuple[int, ...], unit: str, starts: list[int]) -> None:
    history = read(edn(*(f"{event} :time {time}" for event, time in zip((*WRITE_1, *READ_1), times, strict=True))))
    assert (history.unit, [operation.start_us for operation in history.operations], history.notes) == (unit, starts, [])


@pytest.mark.parametrize(
    ("invocation", "completion"),
    [
        ("write 1", "write :done"),
        ("write 1", 'write "OK"'),
        ("write 1", "write []"),
        ("write [:k 1]", "write 1"),
        ('append "b"', 'append "ab"'),
    ],
)
def test_the_completion_of_a_write_may_have_the_databases_reply(invocation: str, completion: str) -> None:
    assert read(edn(f"0 invoke {invocation}", f"0 ok {completion}")).operations[-1].end_us == 1


def test_a_read_may_name_its_key_in_only_one_of_its_events() -> None:
    late = read(edn(*["0 invoke read nil", "0 ok read [:k 1]"] * 2))
    assert late.notes == [Note("pairs_as_keys", {"line": 2})]
    for events in (("0 invoke read nil", "0 ok read 1 :key :k"), ("0 invoke read [:k nil]", "0 ok read 1 :siblings 0")):
        assert read(edn(*events)) == History("it", late.operations[:1])
    assert late.operations[0] == Operation("0", "0", "read", "k", 1, 0, 1)


@pytest.mark.parametrize("event", ["0 invoke get 5", '0 invoke append ""'])
def test_in_a_key_value_store_nil_is_empty_text(event: str) -> None:
    operations = read(edn(event, '1 invoke cas [nil "a"]', '2 invoke put "b" :expires 0')).operations
    assert [(op.value, op.expected) for op in operations] == [("", None), ("", None), ("a", ""), ("b", None)]


@pytest.mark.parametrize("event", [":nemesis invoke kill nil", ":nemesis info read nil", ":monitor info stats nil"])
def test_faults_and_reports_are_not_operations(event: str) -> None:
    assert len(read(edn(event, *WRITE_1)).operations) == 1


def test_a_nemesis_can_be_a_client_too() -> None:
    history = read(edn(":nemesis invoke write 1", '":nemesis" info write 1'))
    assert history == History("it", [Operation("0", "nemesis", "write", "x", 1, 0, None)])


@pytest.mark.parametrize(
    ("text", "error"),
    [
        (f"[{edn(*WRITE_1)}\n{{:f :read}}\n{{:process 0}} {{}}]", "3: missing :process (2 times)"),
        (f"{edn(*WRITE_1)}\n7", "3: not_an_event value=7"),
        ("{:process 0 :type :invoke}", "1: missing :f"),
        (edn("1.5 invoke read nil"), "1: not_number_or_text :process"),
        (edn("0 invoke read nil :key []"), "1: not_number_or_text :key"),
        (edn("0 invoke read [nil nil]"), "1: not_number_or_text :key"),
        (edn("0 invoke cas [nil 1 2]"), "1: not_number_or_text :key"),
        (edn("0 invoke delete nil :expires :soon"), "1: not_a_value :expires value=:soon"),
        (edn("0 invoke write nil"), "1: write_of_nothing :value"),
        (edn("0 invoke delete 1"), "1: takes_no_value :value kind=delete"),
        (edn("0 invoke write [1 2 3]"), "1: not_a_value :value value=[1 2 3]"),
        (edn("0 invoke cas [:a 2]"), "1: not_a_value :value value=:a"),
        (edn("0 invoke cas [1 :b]"), "1: not_a_value :value value=:b"),
        (edn("0 invoke cas 1", "1 invoke cas [1]"), "1: not_old_and_new :value (2 times)"),
        (edn(":a info read nil"), "1: not_invoked process=a"),
        (edn("0 info kill nil"), "1: not_a_register :f value=:kill"),
        (edn("0 invoke write 1", "0 invoke write 1"), "2: still_pending process=0 first=1"),
        (edn("0 invoke write 1", "0 ok read 1"), "2: other_operation process=0 first=1"),
        (edn("0 invoke write [:a 1]", "0 ok write [:b 1]"), "2: other_operation process=0 first=1"),
        (edn("0 invoke write 1", "1 invoke read [:k nil]"), "2: other_keys first=1"),
        (edn("0 invoke read nil") + "{:process 0 :type :ok :f :read}", "1: missing :value"),
        (edn(*WRITE_1, "0 invoke delete nil :expires 1"), "3: not_an_expiry :expires"),
    ],
)
def test_an_error_has_its_line_its_field_and_its_facts(text: str, error: str) -> None:
    assert error_in(text) == error


def test_an_export_has_a_process_for_each_concurrent_operation() -> None:
    lines = list(write_edn(story("w(a) 1-2, r(b|a) 2-3 by B, expiry(1) 4-?, cas(a>b) 5-6")))
    assert lines == [
        '{:index 0, :time 1000, :type :invoke, :process 0, :f :write, :value "a", :client "A"}',
        '{:index 1, :time 2000, :type :invoke, :process 1, :f :read, :value nil, :client "B"}',
        '{:index 2, :time 2000, :type :ok, :process 0, :f :write, :value "a", :client "A"}',
        '{:index 3, :time 3000, :type :ok, :process 1, :f :read, :value "a", :client "B", :siblings 2}',
        '{:index 4, :time 4000, :type :invoke, :process 0, :f :delete, :value nil, :client "A", :expires 0}',
        '{:index 5, :time 5000, :type :invoke, :process 1, :f :cas, :value ["a" "b"], :client "A"}',
        '{:index 6, :time 6000, :type :ok, :process 1, :f :cas, :value ["a" "b"], :client "A"}',
    ]
    write, siblings, expiry, _ = read("\n".join(lines)).operations
    assert (siblings.client, siblings.siblings, expiry.expires) == ("B", 2, write.id)


def test_an_export_of_several_keys_names_all_of_them() -> None:
    history = read("\n".join(write_edn(story("w(a) 0-1, w(b) 2-3 on y"))))
    assert [write.key for write in history.operations] == ["x", "y"]


def test_an_event_without_an_index_is_not_a_jump() -> None:
    assert read(edn("0 invoke write 1") + "{:process 0 :type :fail :f :write}").notes == []
