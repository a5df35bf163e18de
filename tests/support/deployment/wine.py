"""Python for Windows, under Wine. That runs the same wheels, but it isn't Windows: it ignores most limits of a job."""

import os
import subprocess
import sys
from pathlib import Path

from tests.support import ROOT
from tools.programs import program, windows_python

PYTHON_VERSION = "3.14"
WITHIN_S = 1_800
# Wine 8 has no CopyFile2. Without it, shutil copies files itself.
CREATE_VENV = "import _winapi, sys, venv; del _winapi.CopyFile2; venv.create(sys.argv[1])"


def windows_path(path: Path) -> str:
    return "Z:" + str(path).replace("/", "\\")


class Wine:
    """A computer with Windows 10 in a folder. ``close`` ends all its processes."""

    def __init__(self, folder: Path) -> None:
        self._wine, self._wineserver = program("wine"), program("wineserver")
        self._folder = folder
        self._python = windows_python(PYTHON_VERSION)
        self._environment = os.environ | {
            "WINEPREFIX": str(folder / "prefix"),
            "WINEPATH": windows_path(self._python / "Library" / "bin"),
            "WINEDEBUG": "-all",
            # Don't offer to download .NET and a browser.
            "WINEDLLOVERRIDES": "mscoree,mshtml=",
            # For the names of files. Programs still get Windows' own encoding, cp1252.
            "LC_ALL": "C.UTF-8",
            "QUORUMSCOPE_SETTINGS": "",
        }

    def install(self, wheel: Path) -> Path:
        """Install a wheel and the locked dependencies in a new virtual environment. Return its Python."""
        home = self._folder / "Zoë Ruiz" / "venv"
        python = home / "Scripts" / "python.exe"
        self.run("winecfg", "-v", "win10")
        self.run(self._python / "python.exe", "-c", CREATE_VENV, home)
        # uv is much faster, but only pip creates quorumscope.exe.
        platform = ("--python-platform", "x86_64-pc-windows-msvc", "--python-version", PYTHON_VERSION)
        locked = ("--only-binary", ":all:", "--require-hashes", "--requirement", ROOT / "requirements" / "site.txt")
        uv = (sys.executable, "-m", "uv", "--system-certs", "--quiet")
        subprocess.run([*uv, "pip", "install", *platform, *locked, "--target", home / "Lib/site-packages"], check=True)
        [pip] = self._python.glob("Lib/ensurepip/_bundled/pip-*.whl")
        self.run(python, pip / "pip", "install", "--no-index", "--no-compile", wheel)
        return python

    def run(self, *command: str | Path) -> str:
        """Run a program that must succeed, and return all of its output."""
        words = [windows_path(word) if isinstance(word, Path) else word for word in command]
        done = subprocess.run(
            [self._wine, *words],
            cwd=self._folder,
            env=self._environment,
            input=b"",
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            timeout=WITHIN_S,
            check=False,
        )
        output = done.stdout.decode(errors="replace")
        assert done.returncode == 0, output
        return output

    def close(self) -> None:
        for option in ("--kill", "--wait"):
            subprocess.run([self._wineserver, option], env=self._environment, timeout=WITHIN_S, check=False)
