"""The tests work on any machine: they ignore its settings, and say which programs are missing."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support import ROOT
from tools import chromium

# This machine may have the programs in places that don't depend on PATH.
PYTEST = """
import sys, pytest
from tools import programs
from tools import chromium
chromium.INSTALLED = ("chromium",)
programs.find = lambda name: None
sys.exit(pytest.main())
"""
TESTS = """
import os
from tools.programs import program
def test_a_page(browser): pass
def test_another_page(browser): pass
def test_a_service(): program("caddy")
def test_the_settings(): assert not {"DATABASE_URL", "QUORUMSCOPE_DATA"} & set(os.environ)
"""


@pytest.mark.release("tools")
@pytest.mark.parametrize(("ci", "status"), [("", 0), ("true", 1)])
def test_missing_programs_are_reported_last_and_fail_only_in_ci(tmp_path: Path, ci: str, status: int) -> None:
    # A browser that lacks a library is there, but doesn't start.
    (tmp_path / "chromium").write_text("#!/bin/sh\nexit 1\n")
    (tmp_path / "chromium").chmod(0o755)
    (tmp_path / "tests").mkdir()
    (tmp_path / "tests" / "test_some.py").write_text(TESTS)
    settings = {"CI": ci, "PATH": str(tmp_path), "PLAYWRIGHT_BROWSERS_PATH": str(tmp_path), chromium.VARIABLE: ""}
    settings |= {"PYTEST_ADDOPTS": "--color=no", "DATABASE_URL": "mine", "QUORUMSCOPE_DATA": "mine"}
    plugins = ("-p", "tests.conftest", "--disable-plugin-autoload", "-p", "xdist")
    done = subprocess.run(
        [sys.executable, "-c", PYTEST, *plugins, "--rootdir", tmp_path, tmp_path],
        cwd=ROOT,
        env=os.environ | settings,
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
    )
    summary, browser, service, *rest = done.stdout.splitlines()[-3 - status :]
    assert "1 passed, 3 skipped" in summary, done.stdout + done.stderr
    assert browser.startswith("2 tests didn't run, because there's no Chrome or Chromium that starts. Install one")
    assert service.startswith("1 test didn't run, because there's no caddy. Install the package caddy.")
    assert (done.returncode, rest) == (status, ["CI is set, so that's a failure."] * status)
