"""A new copy of the project, which is started as a user would."""

import os
import re
import shutil
import signal
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from tests.support import ROOT
from tests.support.project import project_files


def copy_project(folder: Path) -> Path:
    for file in project_files():
        (folder / file).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(ROOT / file, folder / file)
    return folder


class Terminal:
    """A running command, and the lines that have been read from it so far."""

    def __init__(self, process: subprocess.Popen[str]) -> None:
        self.process = process
        self.lines: list[str] = []

    def wait_for(self, pattern: str) -> str:
        """Return the next output that matches. Fail if the command ends first."""
        assert self.process.stdout
        for line in self.process.stdout:
            self.lines.append(line.rstrip())
            if found := re.search(pattern, line):
                return found[0]
        raise AssertionError("\n".join(self.lines))

    def address(self) -> str:
        return self.wait_for(r"(?<=Quorumscope is at )\S+")

    def press_ctrl_c(self) -> None:
        os.killpg(self.process.pid, signal.SIGINT)

    def finish(self) -> int:
        """Wait until the command and everything that shares its output have ended. Return its exit status."""
        assert self.process.stdout
        self.lines += self.process.stdout.read().splitlines()
        return self.process.wait()


@contextmanager
def terminal(folder: Path, *command: str | Path, **variables: str) -> Iterator[Terminal]:
    """Run a command in a folder. Afterward, kill whatever it has left."""
    inherited = {name: value for name, value in os.environ.items() if not name.startswith(("MAKE", "QUORUMSCOPE_"))}
    with subprocess.Popen(
        command,
        cwd=folder,
        env=inherited | {"PORT": "0", "QUORUMSCOPE_SETTINGS": os.devnull} | variables,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        start_new_session=True,
    ) as process:
        try:
            yield Terminal(process)
        finally:
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
