"""A real server with protocols from files (tests/page/rooms/protocols.test.js tests what the page says)."""

import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from tests.support.clients import Client
from tests.support.http_client import fetch
from tests.support.protocol_files import BOTH, CHAIN, RUMOR_MILL
from tests.support.server import CONSOLE, UNLIMITED, Server


@pytest.fixture(scope="module")
def server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    with Server(tmp_path_factory.mktemp("data"), QUORUMSCOPE_PROTOCOLS=BOTH, **UNLIMITED) as started:
        yield started


def open_with(client: Client, strategy: str) -> str:
    room = client.open()
    client.do("configure", strategy=strategy)
    client.do("set_speed", speed=1.0)
    return room


def write(client: Client, value: str) -> None:
    client.do("write", client="A", key="x", value=value)
    client.until(
        lambda: any(operation["value"] == value and operation["outcome"] == "ok" for operation in client.operations())
    )


def failures(changes: list[dict[str, Any]]) -> list[dict[str, Any]]:
    return [change for change in changes if change["kind"] == "note" and change["fields"]["code"] == "protocol_failed"]


def failure(client: Client, side: str = "changes") -> dict[str, Any]:
    def found() -> list[dict[str, Any]]:
        return failures([change for frame in client.frames for change in frame[side] or ()])

    client.until(lambda: bool(found()))
    return found()[0]


def history(server: Server, room: str) -> list[dict[str, Any]]:
    """Return a room's changes, as a child process replays them."""
    lines = fetch(server, f"/r/{room}/history").lines
    assert lines[-1].get("done"), lines[-1]
    return [change for line in lines for change in line.get("changes", ())]


@pytest.mark.parametrize("bug", ["raise", "exit", "unhandled", "not json", "no records", "timer", "client"])
def test_a_bug_stops_only_its_cluster_and_is_part_of_the_run(server: Server, bug: str) -> None:
    with Client(server) as learner, Client(server) as other:
        room = open_with(learner, "rumor_mill")
        open_with(other, "rumor_mill")
        write(learner, "apple")
        tracebacks = server.errors.count("Traceback")
        learner.do("write", client="A", key="x", value=bug)
        stopped = failure(learner)
        assert learner.command("read", client="B", key="x")["error"]["code"] == "protocol_failed"
        assert "secret" not in str(learner.frames)
        write(other, "pear")
        assert server.errors.count("Traceback") > tracebacks
        assert failures(history(server, room)) == [stopped]
        if bug == "raise":
            line = RUMOR_MILL.read_text().splitlines().index('                raise KeyError("a secret")') + 1
            assert stopped["fields"]["facts"] == {"error": f"KeyError (rumor_mill.py, line {line})"}
        learner.enter("fork", at_us=stopped["at_us"] - 1 if bug == "client" else 1)


def test_a_bug_in_the_comparison_leaves_the_first_cluster_running(server: Server) -> None:
    with Client(server) as learner:
        open_with(learner, "chain")
        learner.do("compare", settings={"type": "configure", "strategy": "rumor_mill"})
        write(learner, "raise")
        failure(learner, "comparison")
        write(learner, "pear")


def test_an_invented_value_is_a_violation(server: Server) -> None:
    with Client(server) as learner:
        open_with(learner, "rumor_mill")
        learner.do("read", client="A", key="invented")
        learner.until(lambda: learner.world().get(("verdict", "verdict"), {}).get("word") == "violated")


@pytest.mark.release("server")
def test_a_room_survives_a_crash_a_changed_file_and_a_server_without_it(tmp_path: Path) -> None:
    (file := tmp_path / "chain.py").write_text(CHAIN.read_text())
    server = Server(tmp_path / "data", QUORUMSCOPE_PROTOCOLS=str(file))

    def digest(client: Client) -> str:
        client.join(room)
        return str(client.ask("digest", {})["digest"])

    with server, Client(server) as client:
        room = open_with(client, "chain")
        client.do("workload", rate=2000)
        client.until(lambda: sum(len(frame["changes"]) for frame in client.frames) > 12_000)
        client.do("pause")
        before = digest(client)
        # Child processes run the code that the server has loaded.
        file.write_text("not Python")
        assert fetch(server, f"/r/{room}/history?until=1000").lines[-1]["done"]
        server.kill()

    with Server(tmp_path / "data") as plain, Client(plain) as client:
        assert "--protocol FILE" in client.ask("join", {"room": room})["error"]["sentence"]

    for code, is_same in ((CHAIN.read_text(), True), (CHAIN.read_text().replace("else 1,", "else 5,"), False)):
        file.write_text(code)
        with server, Client(server) as client:
            assert (digest(client) == before) is is_same
            server.stop()


@pytest.mark.release("server")
@pytest.mark.parametrize(
    ("code", "message"),
    [
        (None, "mine.py' does not exist"),
        ("\ndef broken(:", "SyntaxError: invalid syntax (mine.py, line 2)"),
        ("\n\nimport no_such_module", "mine.py, line 3: ModuleNotFoundError"),
        ("", "mine.py: it registers no protocol"),
        (CHAIN.read_text().replace('"chain"', '"leader"'), "another protocol is already called leader"),
    ],
    ids=["missing", "syntax", "import", "empty", "name"],
)
def test_a_file_that_cannot_be_used_gets_one_line(tmp_path: Path, code: str | None, message: str) -> None:
    if code is not None:
        (tmp_path / "mine.py").write_text(code)
    # The server takes longer to start, and uses the same code.
    command = ["serve", "--port", "0"] if code == "" else ["run", "five-masters"]
    command = [str(CONSOLE), *command, "--protocol", "mine.py"]
    ran = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, timeout=120, check=False)
    assert (ran.returncode, ran.stderr.count("\n")) == (2 if code is None else 4, 1), ran.stderr
    assert message in ran.stderr


@pytest.mark.slow
def test_the_command_line_narrates_with_a_protocols_words_and_without() -> None:
    def narration(strategy: str) -> str:
        options = ["--protocol", CHAIN, "--protocol", RUMOR_MILL, "--set", f"strategy={strategy}"]
        return subprocess.check_output([CONSOLE, "run", "sleeping-node", *options], text=True)

    assert "n1 passes the write of x on to n2." in narration("chain")
    assert ", key x, after 1.5 ms." in narration("rumor_mill")
