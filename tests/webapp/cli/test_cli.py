import json
import os
import re
import shlex
import subprocess
import sys

import pytest
from click.testing import CliRunner, Result

from engine import SCENARIOS
from tests.support.recorded import assert_recorded
from tests.support.server import CONSOLE
from webapp.cli import main as quorumscope

pytestmark = pytest.mark.slow


def shell(*arguments: str) -> Result:
    return CliRunner().invoke(quorumscope, arguments, catch_exceptions=False)


def test_scenarios_are_listed_as_json() -> None:
    output = json.loads(shell("scenarios", "--json").stdout)
    assert len(output) >= 20
    assert [scenario["name"] for scenario in output] == list(SCENARIOS)
    assert all(set(scenario) == {"name", "title", "claim"} and all(scenario.values()) for scenario in output)
    assert "leader-dies" in shell("scenarios").stdout


def test_a_run_prints_sentences_changes_or_a_digest() -> None:
    output = shell("run", "sleeping-node").stdout
    assert "n2 crashed" in output
    assert "n2 pulled the records it missed" in output
    changes = [json.loads(line) for line in shell("run", "sleeping-node", "--json").stdout.splitlines()]
    assert {"cluster", "node", "client", "message", "operation", "record", "note"} <= {c["kind"] for c in changes}
    assert not {"read_report", "write_report"} & {c["kind"] for c in changes}
    short = shell("run", "sleeping-node", "--until", "299", "--json").stdout.splitlines()
    assert [json.loads(line) for line in short] == changes[: len(short)]
    assert all(change["at_us"] > 299_000 for change in changes[len(short) :])
    digest = shell("run", "sleeping-node", "--digest").stdout
    assert len(digest.strip()) == 32
    assert digest == shell("run", "sleeping-node", "--digest", "--seed", "1").stdout
    assert digest != shell("run", "sleeping-node", "--digest", "--seed", "2").stdout


def test_a_run_ends_with_its_operations_and_can_be_exported() -> None:
    _, table = shell("run", "just-misses").stdout.split("\n\nOperations\n")
    assert [line.split(" ms  ")[1] for line in table.splitlines()] == [
        "client A  write x = apple  OK",
        "client A  write x = pear   OK",
        "client B  read x = apple   OK",
        "client B  read x = pear    OK",
    ]
    history = shell("run", "just-misses", "--edn").stdout
    assert history.count(":type :invoke") == 4
    assert shell("run", "just-misses", "--shiviz").stdout.startswith("(?<host>")


def test_set_changes_the_settings_before_the_run() -> None:
    usual = shell("run", "sleeping-node", "--json").stdout
    others = ("--set", "w=1", "--set", "sloppy=on", "--set", "latency=EVEN")
    other = shell("run", "sleeping-node", *others, "--json").stdout
    first = json.loads(other.splitlines()[0])["fields"]
    assert (first["w"], first["r"], first["sloppy"], first["latency"]) == (1, 3, True, "EVEN")
    assert usual != other
    assert json.loads(usual.splitlines()[0])["fields"]["w"] == 3


def test_staleness_repeats_its_arguments() -> None:
    arguments = ("staleness", "--latency", "LNKD-SSD", "-n", "3", "-r", "1", "-w", "1", "--trials", "20000")
    output = json.loads(shell(*arguments, "--at", "0, 1.50", "--json").stdout)
    assert list(output["consistent_at"]) == ["0", "1.50"]
    assert 0.4 < output["consistent_at"]["0"] < output["consistent_at"]["1.50"] <= 1
    assert 0 < output["margin"]["1.50"] < output["margin"]["0"] < 0.01
    assert output["t_visibility_ms"] > 0
    assert output["read_ms"] > 0
    assert output["write_ms"] > 0
    assert output["k_staleness"]["1"] == pytest.approx(1 / 3)
    assert "20,000 trials" in shell(*arguments).stdout


@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        (["run"], "SCENARIO|LOG"),
        (["run", "nothing"], "neither a scenario"),
        (["run", "sleeping-node", "--until", "soon"], "--until"),
        (["run", "sleeping-node", "--until", "nan"], "--until"),
        (["run", "sleeping-node", "--until", "inf"], "--until"),
        (["run", "sleeping-node", "--until", "-1"], "--until"),
        (["run", "sleeping-node", "--until", "1e300"], "--until"),
        (["run", "sleeping-node", "--set", "latency=\udcff"], "--set"),
        (["run", "sleeping-node", "--seed", "-1"], "--seed"),
        (["run", "sleeping-node", "--set", "w"], "expected name=value"),
        (["run", "sleeping-node", "--set", "q=1"], "Choose from strategy, n, w"),
        (["run", "sleeping-node", "--set", "w=0"], "--set w"),
        (["run", "sleeping-node", "--set", "w=null"], "--set w"),
        (["run", "sleeping-node", "--set", "w=many"], "--set w"),
        (["run", "sleeping-node", "--set", "w=6"], "w: 6 is out of range"),
        (["run", "sleeping-node", "--set", "sloppy=perhaps"], "--set sloppy"),
        (["run", "sleeping-node", "--set", "latency=FAST"], "latency"),
        (["run", "sleeping-node", "--shout"], "--shout"),
        (["staleness", "-r", "4"], "--r: 4 is out of range (1 to 3)"),
        (["staleness", "-n", "0"], "--n: "),
        (["staleness", "-n", "51"], "from 1 to 50"),
        (["staleness", "-w", "x"], "-w"),
        (["staleness", "--latency", "FAST"], "--latency: Unknown latency profile"),
        (["staleness", "--trials", "0"], "--trials"),
        (["staleness", "--at", "now"], "--at"),
        (["staleness", "--at", "-1"], "--at"),
        (["staleness", "--at", ""], "--at"),
        (["check"], "FILE"),
        (["check", "nothing.jsonl"], "nothing.jsonl"),
        (["sing"], "Choose from serve, build-site"),
        (["sleeping-node"], "Did you mean run sleeping-node?"),
        (["serve", "8080"], "The options are --host, --port"),
        (["run", "rumor", "--until", "5ms"], "--until: Expected a number from 0"),
        (["run", "rumor", "--json", "--digest"], "only one of"),
        (["run", "rumor", "--nodes", "51"], "--nodes: The limit is 50"),
        (["run", "rumor", "--set", "nodes=few"], "--set nodes: Expected a whole number"),
        (["run", "rumor", "--set", "N=3"], "Did you mean n?"),
        (["run", "rumor", "--set", "read_repair=true"], "'async', 'blocking', 'off'"),
        (["run", "rumor", "--set", "read_repair=blocked"], "'blocking'"),
        (["run", "rumor", "--set", "timeout_us=1s"], "Times are in microseconds.\n"),
        (["run", "rumor", "--latency", "ssd"], "Did you mean LNKD-SSD"),
        (["find", "--w", "1", "--set", "w=2"], "contradicts"),
        (["find", "--faults", "crash"], "Did you mean --fault?"),
        (["find", "--nodes", "9999"], "--nodes: The limit is 50."),
        (["find", "--write-quorum", "1"], "Did you mean --w?"),
        (["run", "rumor", "--replicas", "3"], "Did you mean --n?"),
        (["check", "--model", "register"], "Did you mean --guarantee?"),
        (["export", "stale-read", "--all"], "This command has no options."),
        (["export", "stale-read", "--gif"], "quorumscope run SCENARIO|LOG -o run.gif"),
        (["run", "leader-dies", "--png"], "add -o run.png"),
        (["run", "leader-dies", "-o", "run.mp4"], "--output: The name has to end in .png, .svg, .gif, or .html."),
        (["chek"], "Did you mean check?"),
        (["help"], "Did you mean --help?"),
        (["lab", "chek"], "Did you mean check? Choose from check, list"),
        (["lab", "start", "majority"], "Did you mean majorities? Choose from one-node"),
        (["run", "sleeping_node"], "Did you mean sleeping-node?"),
        (["staleness", "--trails", "5"], "Did you mean --trials?"),
        (["staleness", "--set", "sloppy=on"], "--set sloppy: The model only has"),
        (["run", "rumor", "--speed", "2"], "Unknown option --speed. Choose from"),
        (["find", "-W", "1"], "Did you mean --w?"),
        (["find", "w=1"], "Did you mean --set w=1?"),
        (["find", "--read-repair", "off"], "Did you mean --set read_repair=VALUE?"),
        (["find", "--guarantee", "convergance"], "Did you mean convergence? Choose from"),
    ],
)
def test_invalid_input_is_a_one_line_error_with_exit_code_2(
    arguments: list[str], expected: str, capsys: pytest.CaptureFixture[str]
) -> None:
    with pytest.raises(SystemExit) as done:
        quorumscope(arguments)
    printed, error = capsys.readouterr()
    assert (done.value.code, printed) == (2, "")
    assert error.startswith("quorumscope: ")
    assert error.count("\n") == 1, error
    assert expected in error
    assert not re.search(r"`(int|str|bool)|Invalid request", error)


@pytest.mark.parametrize("command", ["run", "scenarios", "check", "staleness", "export", "serve"])
def test_the_help_has_examples(command: str, capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit) as done:
        quorumscope([command, "--help"])
    assert done.value.code == 0
    assert len(capsys.readouterr().out.split()) > 20


@pytest.mark.parametrize(
    "command", [["run", "sleeping-node"], ["find", "--max-faults", "0"], ["staleness", "--trials", "200"]]
)
def test_settings_are_spelled_the_same_in_every_command(command: list[str]) -> None:
    def output(options: str) -> str:
        done = CliRunner().invoke(quorumscope, [*command, *options.split()])
        assert done.exit_code in (0, 1) and not done.stderr, done.output
        return done.stdout

    expected = output("--nodes 4 --n 4 --w 2 --r 1 --latency YMMR --seed 2")
    assert output("--nodes 4 -n 4 -w 2 -r 1 --latency YMMR --seed 2") == expected
    assert output("--set nodes=4 --set n=4 --set w=2 --set r=1 --set latency=YMMR --seed 2") == expected
    assert output("--set nodes=4,n=4,w=2,r=1,latency=YMMR --seed 2") == expected
    assert output("--seed 2") != expected


def test_the_list_of_commands_imports_none_of_them() -> None:
    arguments = [sys.executable, "-X", "importtime", "-m", "quorumscope", "--help"]
    done = subprocess.run(arguments, capture_output=True, text=True, timeout=60, check=True)
    assert "staleness" in done.stdout and "click" in done.stderr and " engine" not in done.stderr


def test_a_closed_pipe_is_not_an_error() -> None:
    line = f"{shlex.quote(str(CONSOLE))} run rumor --json | head -1"
    done = subprocess.run(line, shell=True, capture_output=True, text=True, timeout=60, check=False)
    assert (done.stdout.count("\n"), done.stderr) == (1, "")


def test_a_pipe_that_closes_before_the_last_flush_keeps_the_exit_code() -> None:
    reader, writer = os.pipe()
    os.close(reader)
    with os.fdopen(writer, "wb") as closed:
        done = subprocess.run(
            [CONSOLE, "check", "--json", "-"],
            input=b"|--Wx1--|  |--Rx--|",
            stdout=closed,
            stderr=subprocess.PIPE,
            env=os.environ | {"PYTHONUNBUFFERED": ""},
            timeout=60,
            check=False,
        )
    assert (done.returncode, done.stderr) == (1, b"")


@pytest.mark.parametrize(
    "command",
    [
        "run just-misses",
        "run just-misses --edn",
        "run just-misses --shiviz --until 10",
        "staleness --trials 200",
        "staleness --trials 200 -n 5 -w 2 -r 2 --at 0,1.5",
        "lab list",
    ],
)
def test_what_a_command_prints(command: str) -> None:
    assert_recorded(__file__, command, shell(*command.split()).stdout.rstrip())
