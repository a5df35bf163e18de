"""The benchmarks still work. `make bench` gives their full figures."""

import subprocess
import sys

import pytest

from tests.support import ROOT
from tools import chromium, programs

WITHOUT_A_BROWSER = (
    "engine",
    "checker",
    "search",
    "lab",
    "large_class",
    "launches",
    "load",
    "long_runs",
    "votes",
    "goal",
    "strangers",
)
WITH_A_BROWSER = ("lab_start", "browser", "first_click", "hints", "running")


@pytest.mark.release("benchmarks")
@programs.needs_linux
@pytest.mark.parametrize("name", [*WITHOUT_A_BROWSER, *WITH_A_BROWSER])
def test_a_short_run(name: str) -> None:
    if name in WITH_A_BROWSER and not chromium.describe():
        pytest.skip(programs.NO_BROWSER)
    print(f"\n== {name}")
    subprocess.run([sys.executable, "-m", f"tests.bench.{name}", "--short"], cwd=ROOT, check=True)
