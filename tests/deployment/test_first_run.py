"""Start new copies of the project with the README's commands, and with what can go wrong."""

import shutil
import signal
import socket
import sys
import venv
from pathlib import Path
from urllib.error import HTTPError
from urllib.request import urlopen

import pytest

import webapp
from tests.support.deployment.checkout import copy_project, terminal

RUN = (sys.executable, "run.py")
CLOSED = "http://127.0.0.1:9"
OFFLINE = {"PIP_INDEX_URL": CLOSED, "PIP_FIND_LINKS": "", "npm_config_registry": CLOSED}


def get(address: str) -> str:
    with urlopen(address) as reply:
        return reply.read().decode()


def failure(folder: Path, *options: str, **variables: str) -> str:
    """Return the only line that a failing run.py prints besides its steps."""
    with terminal(folder, *RUN, *options, **variables) as run:
        assert run.finish() > 0, run.lines
    sentences = [line for line in run.lines if not line.startswith("[")]
    assert len(sentences) == 1, run.lines
    return sentences[0]


def set_version(folder: Path, version: str) -> None:
    file = folder / "webapp" / "__init__.py"
    file.write_text(file.read_text().replace(webapp.__version__, version))


@pytest.mark.release("install")
def test_a_first_run_recovers_from_each_mishap(tmp_path: Path) -> None:
    """This is one story, because a new installation for each part would take minutes."""
    folder = copy_project(tmp_path / "año 分布式" / "quorumscope-main (1)")
    assert "choose from: build, " in failure(folder, "--install", "everything")
    assert f"PyPI's mirror at {CLOSED}" in failure(folder, **OFFLINE)
    (tmp_path / "brotli-0.1-py3-none-any.whl").touch()
    assert "PyPI's mirror" in failure(folder, PIP_INDEX_URL=CLOSED, PIP_FIND_LINKS=str(tmp_path))
    no_npm = failure(folder, npm_config_registry=CLOSED, XDG_CACHE_HOME=str(tmp_path))
    assert f"npm's registry at {CLOSED}" in no_npm
    assert not list(folder.glob(".venv/lib/*/site-packages/flask")), "It has waited for the large download."

    with terminal(folder, *RUN) as first:
        first.wait_for("Downloading Flask")
        first.process.send_signal(signal.SIGSTOP)
        with terminal(folder, *RUN, "--install", PYTHONSAFEPATH="1") as second:
            second.wait_for("Waiting for another setup")
            first.process.send_signal(signal.SIGCONT)
            first.press_ctrl_c()
            assert first.finish() == 130
            assert "Traceback" not in str(first.lines)
            assert second.finish() == 0, second.lines
    assert not list(folder.glob(".venv/lib/*/site-packages/nodejs*"))

    folder = folder.rename(tmp_path / "José")
    with terminal(folder, "make", "run", **OFFLINE) as run:
        address = run.address()
        run.wait_for("PyPI's mirror")
        run.wait_for("only affects the lab and the docs")
        assert "sandbox_page.js" in get(f"{address}sandbox")
        assert "null" in get(f"{address}python")
        with pytest.raises(HTTPError, match="503"):
            get(f"{address}docs/")
        run.press_ctrl_c()
        run.finish()
        assert "Traceback" not in str(run.lines)

    # Like Windows, this locale doesn't use UTF-8.
    with terminal(folder, "sh", "-c", ". .venv/bin/activate; command -v python; quorumscope -h", LC_ALL="C") as run:
        assert run.finish() == 0, run.lines
        assert run.lines[0] == str(folder / ".venv/bin/python")

    with socket.create_server(("127.0.0.1", 0)) as taken:
        assert "PORT" in failure(folder, PORT=str(taken.getsockname()[1]))


@pytest.mark.release("install")
def test_a_half_deleted_environment_is_created_again(tmp_path: Path) -> None:
    folder = copy_project(tmp_path)
    venv.create(folder / ".venv", symlinks=True)
    (folder / ".venv/pyvenv.cfg").unlink()
    with terminal(folder, sys.executable, "-c", "from tools.install import environment as e; e.Environment()") as run:
        assert run.finish() == 0, run.lines
    assert (folder / ".venv/pyvenv.cfg").is_file()


@pytest.mark.release("install")
def test_the_lab_and_the_docs_follow_and_a_later_run_notices_changes(tmp_path: Path) -> None:
    folder = copy_project(tmp_path / "año 分布式" / "quorumscope-main (1)")
    uv = (Path(sys.executable).with_name("uv"), "run", "--python", sys.executable, "run.py")
    with terminal(folder, *uv) as run:
        address = run.address()
        assert run.wait_for("are ready|only affects") == "are ready", run.lines
        assert "Quorumscope" in get(f"{address}docs/")
        assert "null" not in get(f"{address}python")
        run.process.terminate()
        assert run.finish() == 0
    with terminal(folder, *RUN, "--install", **OFFLINE) as run:
        assert (run.finish(), run.lines) == (0, [])

    with terminal(folder, *RUN, "--install", "site") as run:
        assert run.finish() == 0, run.lines
    set_version(folder, "99.0.0")
    lost = [part for name in ("msgspec", "pg8000") for part in folder.glob(f".venv/lib/*/site-packages/{name}*")]
    for part in lost:
        shutil.rmtree(part)
    font = folder / "static" / "vendor" / "inter.css"
    font.unlink()
    with terminal(folder, *RUN, "--install") as run:
        assert run.finish() == 0
    assert not (folder / "dist" / "lab").exists()
    assert all(part.exists() for part in (*lost, font))
    with terminal(folder, ".venv/bin/quorumscope", "run", "leader-dies") as run:
        assert run.finish() == 0, run.lines
