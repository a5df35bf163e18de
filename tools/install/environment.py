"""The virtual environment in .venv: create it, and run its Python and its pip."""

import os
import re
import subprocess
import sys
import time
import venv
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from importlib.metadata import distributions
from importlib.util import find_spec
from pathlib import Path

from tools.install import ROOT
from webapp.system import try_lock

FOLDER = ROOT / ".venv"
PYTHON = FOLDER / ("Scripts/python.exe" if os.name == "nt" else "bin/python")
LOG = FOLDER / "install.log"
TRY_LOCK_EVERY_S = 0.2

_PRINT_SITE_PACKAGES = "import sys, sysconfig; sys.version_info >= (3, 14) and print(sysconfig.get_path('purelib'))"
# pip has the same exit status for every failure.
_NO_CONNECTION = re.compile(r"from versions: none|ConnectionPool|[Cc]onnection broken|HTTP error|incomplete-download")


class CannotInstall(Exception):
    """The message is one sentence that says what to do."""


class Environment:
    """Open .venv. If it has no Python that we can use, create it again. Raises CannotInstall or OSError."""

    def __init__(self) -> None:
        self._processes: list[subprocess.Popen[str]] = []
        self._is_stopped = False
        self._site_packages = _site_packages() or _create()

    def versions(self) -> dict[str, str]:
        """Return the installed packages' versions, by their names as a lock spells them."""
        packages = (package.metadata for package in distributions(path=[self._site_packages]))
        return {re.sub(r"[_.]", "-", each["Name"].lower()): each["Version"] for each in packages if "Name" in each}

    def source(self) -> str | None:
        """Return pip's record of where Quorumscope was installed from, and whether it's editable."""
        for package in distributions(name="quorumscope", path=[self._site_packages]):
            return package.read_text("direct_url.json")
        return None

    def run(self, module: str, *arguments: str) -> None:
        """Run a module in the checkout, and add its output to the log. Raises CannotInstall."""
        command = [str(PYTHON), "-X", "utf8", "-m", module, *arguments]
        with subprocess.Popen(
            command,
            cwd=ROOT,
            env=_variables(),
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            encoding="utf-8",
            errors="replace",
        ) as process:
            self._processes.append(process)
            if self._is_stopped:
                process.terminate()
            output, _ = process.communicate()
        if output:
            with LOG.open("a", encoding="utf-8", newline="\n") as log:
                log.write(f"== {module} {' '.join(arguments)}\n{output}\n")
        if process.returncode:
            raise CannotInstall(_explain(module, output))

    def pip_install(self, *arguments: str, installer: str = "pip") -> None:
        # Python compiles a module when it's first imported, and most of the installed ones never are.
        self.run(
            installer, "install", "--no-compile", "--no-deps", "--disable-pip-version-check", "--no-input", *arguments
        )

    def link_checkout(self) -> None:
        """Make the environment use the code in this folder, wherever the folder was before."""
        self.pip_install("--no-build-isolation", "--editable", ".")
        # Use a relative path, so that a folder name like José can't be read in the wrong encoding.
        for file in Path(self._site_packages).glob("*quorumscope.pth"):
            file.write_text(os.path.relpath(ROOT, self._site_packages), encoding="utf-8", newline="\n")
        # The script `activate` contains the folder's path. The server doesn't need it, so this may fail.
        builder = venv.EnvBuilder()
        with suppress(OSError, ValueError):
            builder.setup_scripts(builder.ensure_directories(str(FOLDER)))

    def stop(self) -> None:
        """End the modules that other threads run, now or later."""
        self._is_stopped = True
        for process in self._processes:
            process.terminate()


@contextmanager
def setup_lock() -> Iterator[None]:
    """Wait until no other process sets up this checkout, such as `make run` before a `make test`."""
    # A file in .venv wouldn't do, because the setup may delete that folder.
    with (ROOT / "run.py").open("rb") as file:
        if not try_lock(file.fileno()):
            print("Waiting for another setup in this folder to finish ...", flush=True)
            while not try_lock(file.fileno()):
                time.sleep(TRY_LOCK_EVERY_S)
        yield


def _variables() -> dict[str, str]:
    """Return the environment variables for the Python in .venv."""
    defaults = {
        # With pip's five retries, a blocked network would take minutes to report.
        "PIP_RETRIES": "1",
        # esbuild is faster if it collects garbage less often.
        "GOGC": "400",
    }
    return defaults | dict(os.environ) | {"PIP_USER": "no", "PYTHONSAFEPATH": ""}


def _site_packages() -> str:
    """Return the folder of the installed packages, or "" if the environment's Python is gone or too old."""
    # Without this file, pip would install into the system's Python.
    if not (FOLDER / "pyvenv.cfg").is_file():
        return ""
    try:
        command = [PYTHON, "-X", "utf8", "-c", _PRINT_SITE_PACKAGES]
        return subprocess.run(command, capture_output=True, encoding="utf-8", check=False).stdout.strip()
    except OSError:
        return ""


def _create() -> str:
    version = f"{sys.version_info.major}.{sys.version_info.minor}"
    if not find_spec("ensurepip"):
        raise CannotInstall(
            f"A part of Python is missing, so run `sudo apt install python{version}-venv`, and try again."
        )
    tested = re.findall(r"Python :: (3\.\d+)", (ROOT / "pyproject.toml").read_text(encoding="utf-8"))
    if version not in tested:
        print(f"We haven't tested Python {version}. If it fails, delete .venv, and use {tested[0]} to {tested[-1]}.")
    if os.pathsep in str(FOLDER):
        raise CannotInstall(f"Python can't install into a path with a '{os.pathsep}', so rename or move this folder.")
    venv.create(FOLDER, clear=True, symlinks=os.name != "nt")
    return _site_packages()


def _explain(module: str, output: str) -> str:
    """Return one sentence about the output of a module that has failed."""
    if "No space left on device" in output:
        return "The disk is full, so free some space, and try again."
    if module.endswith("pip") and _NO_CONNECTION.search(output):
        mirror = re.search(r"Looking in indexes: (.+)", output)
        registry = f"PyPI's mirror at {mirror[1]}" if mirror else "PyPI"
        return f"Can't download from {registry}, so check your connection, or set PIP_INDEX_URL to a mirror that works."
    lines = output.strip().splitlines()
    # Our own modules end with such a sentence.
    if len(lines) == 1:
        return lines[0]
    return f"{module} has failed, so read why at the end of {LOG}, or delete .venv and try again."
