"""What a run shows of itself. tests/browser/test_notebook.py plays these pages."""

import json
import pickle
import sys
from html import unescape
from pathlib import Path
from typing import get_args

import msgspec
import pytest
from click.testing import CliRunner
from lxml import html

import quorumscope as qs
from engine.counterexamples.space import FaultKind
from tests.support.shown_runs import stale_read, unpacked
from webapp.cli.run import find, run
from webapp.player.options import PlayerOptions
from webapp.player.standalone import _FAULT_PHRASES
from webapp.runs.replay import replay_strictly, unpack
from webapp.runs.run import LOG_MAX

pytestmark = pytest.mark.slow


def content_of(shown: object) -> dict:
    """Return what's packed into a notebook's output."""
    return unpacked(html.fromstring(shown._repr_html_()).find("iframe").get("srcdoc"))


def part_of(shown: object) -> dict:
    return content_of(shown)["boot"]["part"]


def messages_in(changes: list[dict]) -> list[dict]:
    return [change for change in changes if change["kind"] == "message"]


def test_the_page_has_the_messages_of_the_run_also_for_a_fork_and_a_scenario_too_large_for_a_room() -> None:
    script = tuple(qs.Scripted(at_us, qs.Crash("n1")) for at_us in range(600))
    sim = qs.Simulation(qs.Scenario(name="mine", title="", claim="", script=script), seed=5)
    sim.apply(qs.Write("A", "x", "fig"))
    copy = sim.fork()
    for either in sim, copy:
        either.run()
    expected = messages_in(json.loads(msgspec.json.encode(sim.take_changes())))
    assert messages_in(part_of(copy)["changes"]) == expected != []
    with pytest.raises(ValueError, match="doesn't fit into a link"):
        sim.link()


def test_a_verdict_shows_the_run_as_it_was_checked() -> None:
    sim = stale_read()
    verdict = qs.check(sim)
    output = verdict._repr_html_()
    sim.apply(qs.Heal())
    sim.run_until(qs.SECOND)
    assert verdict._repr_html_() == pickle.loads(pickle.dumps(verdict))._repr_html_() == output
    shown = content_of(verdict)["boot"]["verdict"]
    assert (shown["operation"], shown["at_us"]) == ("op2", sim.operations["op2"].responded_us)
    assert len(output) < 275_000


def test_a_verdict_about_the_disks_opens_at_the_moment_of_the_check() -> None:
    sim = stale_read()
    assert content_of(qs.check(sim, "convergence"))["boot"]["verdict"]["at_us"] == sim.now_us


def test_only_a_violation_in_a_run_has_a_stage(tmp_path: Path) -> None:
    of_history = qs.check(qs.check(stale_read()).history)
    nothing_found = qs.find(faults_max=0)
    for shown in of_history, nothing_found, qs.check(qs.Simulation(), "convergence"):
        assert "<iframe" not in shown._repr_html_()
    with pytest.raises(ValueError, match="no run"):
        of_history.save_html(tmp_path / "run.html")


def test_without_playwright_an_image_says_what_to_install(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setitem(sys.modules, "playwright", None)
    with pytest.raises(RuntimeError, match=r"-m pip install -r .+images\.txt'?$"):
        stale_read().save(tmp_path / "run.png")
    result = CliRunner().invoke(run, ["leader-dies", "-o", str(tmp_path / "run.svg")])
    assert result.exit_code == 2
    assert "images.txt" in result.stderr
    stale_read().save(tmp_path / "run.html")
    assert [path.name for path in tmp_path.iterdir()] == ["run.html"]


def test_without_a_still_every_verdict_has_its_sentence_in_markdown() -> None:
    violated = qs.check(stale_read("*a*|$b$ <i>"))
    for verdict in violated, qs.check(violated.history), qs.check(qs.Simulation(), "convergence"):
        markdown = verdict._repr_mimebundle_()["text/markdown"]
        assert verdict.sentence in unescape(markdown)
        assert not {*"*$<"} & {*markdown}


def test_a_value_stays_text_in_a_saved_table(tmp_path: Path) -> None:
    value = "<b>@packed@@table@"
    stale_read(value).save_html(tmp_path / "run.html")
    assert f"write cart = {value}" in html.parse(tmp_path / "run.html").xpath("//td/text()")


def test_a_search_result_shows_its_counterexample() -> None:
    result = qs.find(w=1, r=1)
    output = result._repr_html_()
    assert output == result.counterexample._repr_html_()
    assert content_of(result)["boot"]["verdict"]["operation"] == result.counterexample.verdict.witness[0]
    assert result.counterexample.verdict.sentence in html.fromstring(output).text_content()


def test_a_verdict_names_its_word_and_its_guarantee(tmp_path: Path) -> None:
    assert content_of(qs.check(stale_read(), "convergence"))["boot"]["verdict"]["headline"] == "Violated: convergence"
    path = tmp_path / "run.html"
    qs.check(stale_read(), "read_your_writes").save_html(path)
    assert unpacked(path.read_text(encoding="utf-8"))["boot"]["verdict"]["headline"] == "OK: read your writes"


@pytest.mark.parametrize(
    ("options", "faults"),
    [
        ({"w": 1, "r": 1}, "It took 1 fault: n2 crashed. The search has ruled out a run with fewer faults."),
        ({"w": 1, "r": 1, "faults": ["loss"]}, "1 message got lost."),
        pytest.param({"nodes": 9, "w": 4, "r": 4}, "Fewer faults may be enough.", marks=pytest.mark.slow),
    ],
)
def test_a_counterexample_names_its_faults(options: dict, faults: str) -> None:
    shown = content_of(qs.find(**options))["boot"]["verdict"]
    assert shown["headline"] == "Violated: linearizability"
    assert faults in shown["faults"]


def test_every_kind_of_fault_has_a_phrase() -> None:
    assert set(_FAULT_PHRASES) == set(get_args(FaultKind))


@pytest.mark.release("engine")
def test_a_violation_after_more_work_than_a_room_allows_is_still_shown() -> None:
    sim = qs.Simulation(nodes=3, w=2, r=2, latency="EVEN")
    sim.apply(qs.Workload(rate=1000, read_share=0, keys=20))
    sim.run_until(12 * qs.SECOND)
    cut = qs.Partition((("A", "n1"), ("B", "n2", "n3")))
    for command in qs.Configure(w=1, r=1), cut, qs.Write("A", "y", "fig"), qs.Read("B", "y"):
        sim.apply(command)
        sim.run()
    boot = content_of(qs.check(sim))["boot"]
    assert 0 < boot["part"]["from_us"] < boot["verdict"]["at_us"] <= boot["part"]["to_us"]


def test_a_long_run_shows_a_part_and_says_so(monkeypatch: pytest.MonkeyPatch) -> None:
    changes_max = 1_000
    monkeypatch.setattr("webapp.player.standalone.CHANGES_MAX", changes_max)
    sim = qs.Simulation(nodes=3, w=3, r=1, latency="EVEN")
    sim.apply(qs.Workload(rate=1000, read_share=0, keys=20))
    sim.run_until(100 * qs.MS)
    for command in (qs.Configure(w=1), qs.Link("A", "n3", cut=True), qs.Write("A", "y", "fig")):
        sim.apply(command)
    sim.run()
    for command in (qs.Link("B", "n1", cut=True), qs.Link("B", "n2", cut=True), qs.Read("B", "y")):
        sim.apply(command)
    sim.run()
    verdict = qs.check(sim)
    content = content_of(sim)
    first, later = content["boot"]["part"], part_of(verdict)
    assert changes_max <= len(first["changes"]) < 1.1 * changes_max
    assert "This shows only 0 ms to" in content["boot"]["note"]
    assert first["to_us"] < later["from_us"] < sim.operations[verdict.witness[0]].responded_us <= later["to_us"]

    for number in range(LOG_MAX):
        sim.apply(qs.Skew("A", number + 1))
    with pytest.raises(ValueError, match="too long"):
        sim.link()


def test_a_link_has_the_same_run() -> None:
    sim = stale_read()
    site, _, packed = sim.link("https://school.example/quorums/").partition("#")
    assert site == "https://school.example/quorums/run"
    assert replay_strictly(*unpack(packed)).digest() == sim.digest()


def test_a_page_does_not_overwrite_its_log(tmp_path: Path) -> None:
    path = tmp_path / "run.jsonl"
    CliRunner().invoke(find, ["--w", "1", "--r", "1", "--log", str(path)])
    log = path.read_bytes()
    assert CliRunner().invoke(run, [str(path), "--html", str(path)]).exit_code == 2
    assert path.read_bytes() == log


def test_the_commands_save_the_same_page(tmp_path: Path) -> None:
    path = tmp_path / "run.html"
    CliRunner().invoke(run, ["leader-dies", "--w", "2", "--until", "20", "--html", str(path)])
    sim = qs.Simulation("leader-dies", w=2)
    sim.run_until(20 * qs.MS)
    page = path.read_text(encoding="utf-8")
    sim.save_html(path)
    assert unpacked(page) == unpacked(path.read_text(encoding="utf-8"))
    assert unpacked(page)["boot"]["part"] == part_of(sim)
    assert "write x = apple" in html.fromstring(page).get_element_by_id("fallback").text_content()

    CliRunner().invoke(find, ["--w", "1", "--r", "1", "--html", str(path)])
    result = qs.find(w=1, r=1)
    assert unpacked(path.read_text(encoding="utf-8"))["boot"]["verdict"] == content_of(result)["boot"]["verdict"]


def test_the_fallback_ends_where_the_player_does() -> None:
    verdict = qs.check(stale_read())
    for shown in stale_read(), verdict:
        formats = shown._formats(PlayerOptions(to_ms=3))
        output = html.fromstring(formats["text/html"])
        in_player = html.fromstring(output.find("iframe").get("srcdoc")).get_element_by_id("fallback")
        for text in formats["text/markdown"], output.find("div").text_content(), in_player.text_content():
            assert "at 3 ms" in text
            assert "1 operation" in text
    assert "violated" in verdict._formats(PlayerOptions(to_ms=8.999))["text/markdown"]


def test_python_and_the_command_line_have_the_same_options(tmp_path: Path) -> None:
    path = tmp_path / "run.html"
    options = {"from": 1, "to": 5, "view": "both", "theme": "dark", "width": 800, "height": 400}
    qs.find(w=1, r=1).save_html(path, from_ms=1, to_ms=5, view="both", theme="dark", width=800, height=400)
    boot = unpacked(path.read_text(encoding="utf-8"))["boot"]
    assert boot["options"] == options
    assert (boot["part"]["from_us"], boot["part"]["to_us"]) == (1000, 5000)
    # The verdict is about a later moment.
    assert (boot["verdict"], boot["note"]) == (None, "")

    path.unlink()
    CliRunner().invoke(find, ["-w1", "-r1", f"--html={path}", *(f"--{name}={options[name]}" for name in options)])
    assert unpacked(path.read_text(encoding="utf-8"))["boot"] == boot
    assert "--view: This is for a saved run" in CliRunner().invoke(run, ["overlap", "--view=both"]).output


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"hieght": 400}, "Did you mean height"),
        ({"view": "ring"}, "view: .*spacetime"),
        ({"width": '"><b>'}, "width: "),
        ({"from_ms": float("nan")}, "from_ms: "),
        ({"from_ms": 5, "to_ms": 4}, "to_ms: That's before the start"),
        ({"from_ms": 5000}, "from_ms: The run already ends at"),
    ],
)
def test_a_wrong_option_is_named(tmp_path: Path, options: dict, message: str) -> None:
    with pytest.raises(qs.Refused, match=message):
        stale_read().save_html(tmp_path / "run.html", **options)
    assert not list(tmp_path.iterdir())


def test_only_a_notebooks_run_with_a_strip_has_its_code_and_words() -> None:
    sim = qs.Simulation()
    sim.apply(qs.Traffic("steady"))
    sim.run_until(20 * qs.MS)
    running, plain = content_of(sim), content_of(stale_read())
    assert "strip-side" in running["script"] and "strip-side" not in plain["script"]
    assert "situation.stale" in running["boot"]["words"].keys() - plain["boot"]["words"].keys()
