"""The programs that some tests need besides Python: a browser, Firefox, services, and tools for containers.

``python -m tests.support.programs browser firefox services containers open-edx`` gets what's missing. The browser
comes from Playwright's installer, into the user's cache. System packages are only installed by root, with apt. A test
whose program is still missing doesn't run, and the last lines of the report say so (tests/conftest.py).
"""

import argparse
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.browser import chromium

# The programs of each group, with their packages in Debian and Ubuntu.
GROUPS = {
    "firefox": {"firefox": "firefox-esr"},
    "services": {
        "postgres": "postgresql",
        "redis-server": "redis-server",
        "caddy": "caddy",
        "nginx": "nginx",
        "openssl": "openssl",
        "systemd-analyze": "systemd",
    },
    "containers": {"git": "git", "mmdebstrap": "mmdebstrap", "systemd-nspawn": "systemd-container"},
}
_PACKAGES = {name: package for group in GROUPS.values() for name, package in group.items()} | {
    "createdb": "postgresql",
    "initdb": "postgresql",
    "nsenter": "util-linux",
    "pg_isready": "postgresql",
    "setpriv": "util-linux",
}

# Open edX's code has the AGPL, so it gets its own environment, which only its own process uses.
OPEN_EDX = Path(sys.prefix) / "open-edx"
_OPEN_EDX_PACKAGE = "lti-consumer-xblock==11.4.4"

# Every reason for a missing program starts like this.
MISSING = "there's no "
NO_BROWSER = (
    f"{MISSING}Chrome or Chromium that starts. Install one, or set {chromium.VARIABLE} to its path. Then run the same"
    " command again"
)

needs_root = pytest.mark.skipif(os.geteuid() != 0, reason="you aren't root. To run them, use a container")
needs_linux = pytest.mark.skipif(sys.platform != "linux", reason="this isn't Linux. To run them, use a container")


def find(name: str) -> str | None:
    """Return a program's path. Debian keeps PostgreSQL's programs out of PATH."""
    places = sorted(Path("/usr/lib/postgresql").glob("*/bin"), reverse=True)
    return shutil.which(name, path=os.pathsep.join([*map(str, places), *os.get_exec_path(), "/usr/sbin", "/sbin"]))


def program(name: str) -> str:
    """Return a program's path, or skip the test if it's missing."""
    return find(name) or pytest.skip(
        f"{MISSING}{name}. Install the package {_PACKAGES[name]}. Then run the same command again"
    )


def provide_browser() -> None:
    def is_there() -> bool:
        if found := chromium.describe():
            print(f"The browser tests use {found}.", flush=True)
        return found is not None

    if is_there():
        return
    print("There's no Chrome or Chromium that starts. Downloading one with Playwright's installer ...", flush=True)
    playwright = [sys.executable, "-m", "playwright"]
    is_downloaded = _run(*playwright, "install", "--only-shell", "chromium")
    if is_there():
        return
    if _may_install():
        if is_downloaded:
            print("You're root, so the libraries that it needs are now installed with apt ...", flush=True)
            _run(*playwright, "install-deps", "chromium")
        else:
            _install(chromium.HEADLESS)
        if is_there():
            return
    print("There's still no browser, so only the other tests will run.", flush=True)


def open_edx_python() -> Path:
    """Return the Python that has Open edX's LTI code, or skip the test if it's missing."""
    if not (OPEN_EDX / "ready").exists():
        pytest.skip(f"{MISSING}Open edX. Run `python -m tests.support.programs open-edx`, then the same command again")
    return OPEN_EDX / "bin" / "python"


def provide_open_edx() -> None:
    uv, where = (sys.executable, "-m", "uv"), str(OPEN_EDX)
    if not (OPEN_EDX / "ready").exists():
        print(f"Installing {_OPEN_EDX_PACKAGE} into {where} ...", flush=True)
        is_created = _run(*uv, "venv", "--clear", "--python", sys.executable, where)
        if is_created and _run(*uv, "pip", "install", "--python", where, _OPEN_EDX_PACKAGE, "pyjwt[crypto]"):
            (OPEN_EDX / "ready").touch()


def provide_packages(group: str) -> None:
    def missing() -> list[str]:
        return [package for name, package in GROUPS[group].items() if not find(name)]

    if missing() and _may_install():
        _install(*missing())
    if missing():
        print(f"These packages are missing, so their tests won't run: {' '.join(missing())}", flush=True)


def _may_install() -> bool:
    return os.geteuid() == 0 and shutil.which("apt-get") is not None


def _install(*packages: str) -> None:
    print(f"You're root, so these packages are now installed with apt: {' '.join(packages)} ...", flush=True)
    _run("apt-get", "-qq", "update")
    _run("apt-get", "-qq", "install", "--yes", "--no-install-recommends", *packages)


def _run(*command: str) -> bool:
    """Run an installer, and return whether it succeeded. If not, print its first error."""
    done = subprocess.run(
        command,
        env=os.environ | {"DEBIAN_FRONTEND": "noninteractive"},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    if done.returncode:
        lines = (done.stderr.strip() or done.stdout.strip() or f"exit code {done.returncode}").splitlines()
        print(f"That failed: {next((line for line in lines if line.startswith('E')), lines[0])}", flush=True)
    return done.returncode == 0


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("groups", nargs="+", choices=["browser", "open-edx", *GROUPS])
    for group in parser.parse_args().groups:
        if group == "browser":
            provide_browser()
        elif group == "open-edx":
            provide_open_edx()
        else:
            provide_packages(group)


if __name__ == "__main__":
    try:
        main()
    except chromium.BadSetting as error:
        sys.exit(str(error))
