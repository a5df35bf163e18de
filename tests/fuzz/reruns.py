"""Run random tests again, with new seeds: those that use ``tests/support/seeds.py``, or Hypothesis.

A case is one file, in its own process. This module is also the pytest plugin that chooses among the file's tests.
"""

import os
import random
import re
import subprocess
import sys
import tempfile
from itertools import groupby
from pathlib import Path
from xml.etree import ElementTree

import pytest

from tests.fuzz.runner import CannotRun
from tests.support import ROOT
from tests.support.seeds import VARIABLE

TESTS = ROOT / "tests"
PAGE = TESTS / "page" / "test_scripts.py"
JOBS = TESTS / "webapp" / "server" / "security" / "test_job_fuzz.py"
LINKS = TESTS / "webapp" / "server" / "security" / "test_link_fuzz.py"
SIGKILL = TESTS / "webapp" / "server" / "transport" / "test_sigkill.py"

# Some tests run for every lesson, or every kind of question. A case only takes this many of a test's variants.
VARIANTS_MAX = 8
PRINTED_LINES_MAX = 25
# Pytest's heading, and what Node says about the checks that pass.
NOISE = re.compile(r"\s*($|-+ Captured Out|Checked |[✔▶ℹ])")


def captions(seed: int) -> list[str]:
    return rerun(f"{PAGE}::test_the_stage_shows_what_the_caption_says", seed)


def reads(seed: int) -> list[str]:
    return rerun(f"{PAGE}::test_the_page_agrees_with_the_second_judge_about_every_read", seed)


def gossip(seed: int) -> list[str]:
    return rerun(f"{PAGE}::test_the_picture_of_gossip_agrees_with_the_run", seed)


def strip(seed: int) -> list[str]:
    return rerun(f"{PAGE}::test_the_strip_and_its_caption_agree_with_the_second_judge", seed)


def jobs(seed: int) -> list[str]:
    return rerun(str(JOBS), seed)


def links(seed: int) -> list[str]:
    return rerun(str(LINKS), seed)


def seeds(seed: int) -> list[str]:
    files = [file for file in _files_with(r"^@(with_seeds|each_seed)\(") if file not in (PAGE, JOBS, LINKS, SIGKILL)]
    return rerun(str(files[seed % len(files)]), seed)


def hypothesis(seed: int) -> list[str]:
    files = _files_with(r"^@given\(|^@pytest\.mark\.hypothesis$|\.TestCase$")
    return rerun(str(files[seed % len(files)]), seed)


def _files_with(pattern: str) -> list[Path]:
    files = sorted(TESTS.rglob("test_*.py"))
    return [file for file in files if re.search(pattern, file.read_text(encoding="utf-8"), re.MULTILINE)]


def rerun(tests: str, seed: int) -> list[str]:
    """Run the random ones among these tests, and describe the first that fails. Raises CannotRun if all are skipped."""
    with tempfile.TemporaryDirectory() as folder:
        report = Path(folder) / "report.xml"
        choice = ["-p", __name__, "-m", "", "--hypothesis-profile=fuzz", f"--hypothesis-seed={seed}"]
        output = ["--exitfirst", "--tb=short", f"--junit-xml={report}", "-o", "junit_logging=system-out"]
        # The runner notices a hang. And `pytest --last-failed` shouldn't see these runs.
        without = ["-o", "faulthandler_timeout=0", "-o", f"cache_dir={folder}"]
        ran = subprocess.run(
            [sys.executable, "-m", "pytest", *choice, *output, *without, tests],
            cwd=ROOT,
            env=os.environ | {VARIABLE: str(seed)},
            capture_output=True,
            text=True,
            check=False,
        )
        results = list(ElementTree.parse(report).iter("testcase")) if report.exists() else []

    for result in results:
        for failure in (*result.iter("failure"), *result.iter("error")):
            printed = [line for line in result.findtext("system-out", "").splitlines() if not NOISE.match(line)]
            heading = f"{result.get('classname')}: {result.get('name')}"
            return ["\n".join([heading, *printed[:PRINTED_LINES_MAX], failure.text or ""])]
    skipped = [skip.get("message") for result in results for skip in result.iter("skipped")]
    if skipped and len(skipped) == len(results):
        raise CannotRun(skipped[0])
    return [f"pytest can't run {tests}\n{(ran.stdout + ran.stderr)[-2000:]}"] if ran.returncode else []


def pytest_collection_modifyitems(items: list[pytest.Function]) -> None:
    rng = random.Random(os.environ[VARIABLE])
    chosen = []
    for _, group in groupby(filter(_is_random, items), key=lambda item: (item.parent, item.originalname)):
        variants = list(group)
        has_many_seeds = "seed" in variants[0].fixturenames and len(variants[0].callspec.params) == 1
        chosen += variants if has_many_seeds else rng.sample(variants, min(len(variants), VARIANTS_MAX))
    items[:] = [item for item in items if item in chosen]


def _is_random(item: pytest.Function) -> bool:
    uses_hypothesis = hasattr(item.obj, "is_hypothesis_test") or item.get_closest_marker("hypothesis") is not None
    return uses_hypothesis or hasattr(item.obj, "takes_new_seeds")
