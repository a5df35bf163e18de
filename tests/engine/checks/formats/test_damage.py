"""A damaged history with a violation never becomes ok without a warning that says where the damage is."""

import json
import re
from pathlib import Path

import pytest
from click.testing import CliRunner

import quorumscope as qs
from tests.support.history_damage import damaged, histories, text_of
from tests.support.recorded import assert_recorded
from webapp.cli.check import check
from webapp.histories.charts import charts_of
from webapp.histories.jobs import CheckHistories

PLACE = re.compile(r"[Ll]ine \d+|ops\[\d+\]")
PARSER = re.compile(r"[`<]|Expected|Keyword|Error|Invalid")


def test_the_intact_histories_are_violated() -> None:
    found = [charts_of(text_of(name, lines)) for name, lines in histories()]
    assert [(chart.verdict.word, problems) for (chart,), problems in found] == [("violated", [])] * 20


def test_the_command_and_python_refuse_or_warn(tmp_path: Path) -> None:
    file, cases = tmp_path / "it", list(damaged())
    assert len(cases) == 200
    outputs = []
    for name, text in cases:
        file.write_text(text)
        result = CliRunner().invoke(check, [str(file)])
        last_line = result.output.replace(str(file), "FILE").splitlines()[-1]
        outputs.append(f"{name.partition(':')[0]}: {last_line.strip()}")
        assert not PARSER.search(result.output), name
        if result.exit_code not in (0, 1, 3) or result.stderr:
            assert (result.exit_code, result.stdout, result.stderr.count("\n")) == (2, "", 1), name
            with pytest.raises(qs.HistoryError) as refused:
                qs.read_histories(file)
            assert result.stderr == f"quorumscope: {refused.value}\n"
        else:
            (verdict,) = map(qs.check, qs.read_histories(file))
            assert f": {verdict.word} (" in result.stdout
            assert not verdict or any(PLACE.search(note) for note in verdict.notes), name
            assert all(note in result.stdout and note in repr(verdict) for note in verdict.notes)
    assert_recorded(__file__, "last lines", "\n".join(outputs))


def test_the_endpoints_job_refuses_or_warns_wherever_the_damage_is() -> None:
    for name, text in damaged(everywhere=True):
        answer = CheckHistories(text.encode()).run(lambda _: None)
        verdicts = [chart.verdict for chart in answer.charts]
        assert answer.problems or all(verdict.word != "ok" or verdict.notes for verdict in verdicts), name
        assert answer.problems or verdicts


def test_a_lost_line_is_noticed_in_jepsens_formats() -> None:
    for name, lines in histories():
        for place in (place for place, line in enumerate(lines) if re.search(r"\b(ok|invoke)\b", line)):
            charts, problems = charts_of(text_of(name, lines[:place] + lines[place + 1 :]))
            assert problems or "no_completion" in [note.code for note in charts[0].verdict.notes], (name, place)


def test_an_operation_that_lost_its_key_is_named() -> None:
    ops = [
        {"client": 0, "op": "w", "key": "k", "value": 1, "start": 0, "end": 1},
        {"client": 0, "op": "r", "value": None, "start": 2, "end": 3},
    ]
    (chart,), _ = charts_of(json.dumps({"id": 1, "ops": ops}))
    assert [(note.code, note.facts["first"]) for note in chart.verdict.notes] == [("no_key", "ops[1]")]
