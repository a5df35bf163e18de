"""Run the page's tests, which are written in JavaScript (see tests/support/page/page.js)."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support import ROOT
from tests.support.lesson_skeleton import EXPERIMENT, PROSE
from tests.support.page import NODE
from tests.support.protocol_files import BOTH
from tests.support.seeds import with_seeds
from tests.support.server import Server
from tools.mutations import QUICK_FOLDERS

HERE = Path(__file__).parent
RULES = HERE / "rules"
RUNNER = ROOT / "tests" / "support" / "page" / "run.js"

# This only ends tests that hang.
WITHIN_S = 280

COMPILED = ROOT / "node_modules" / ".cache" / "node"

TRANSLATIONS = HERE / "lib" / "translations.test.js"
SITE_LESSON = HERE / "lessons" / "site_lesson.test.js"
PROTOCOLS = HERE / "rooms" / "protocols.test.js"
CAPTIONS = HERE / "rooms" / "caption_property.test.js"
READS = HERE / "model" / "reads_property.test.js"
GOSSIP = HERE / "draw" / "gossip_property.test.js"
STRIP = HERE / "draw" / "strip_property.test.js"
WITH_A_SERVER = {script for script in HERE.rglob("*.test.js") if script.parent.name not in QUICK_FOLDERS}

# ``pytest tests/page -k keys`` runs keys.test.js.
SCRIPTS = pytest.mark.parametrize(
    "script",
    [TRANSLATIONS, *sorted(WITH_A_SERVER - {TRANSLATIONS, SITE_LESSON, PROTOCOLS, CAPTIONS})],
    ids=lambda script: script.name.removesuffix(".test.js"),
)


@pytest.mark.parametrize("folder", QUICK_FOLDERS)
def test_without_a_page(folder: str) -> None:
    run_node(sorted((HERE / folder).glob("*.test.js")), {})


def test_rules_load_without_a_page() -> None:
    """Plain Node has no document, and can't find ``lit``."""
    run_node([ROOT / name for name in (RULES / "modules.txt").read_text().split()], {})


@pytest.mark.slow
@SCRIPTS
def test_page(request: pytest.FixtureRequest, script: Path) -> None:
    run(request, script, r"--test-skip-pattern=/\(long\)$/")


@pytest.mark.release("scripts")
@SCRIPTS
def test_page_for_long(request: pytest.FixtureRequest, script: Path) -> None:
    """Run the tests whose names end in "(long)"."""
    # Node also applies the pattern to the parents of a test: its file (run.js) and the root. These must still run.
    run(request, script, r"--test-skip-pattern=/(?<!\(long\)|\.test\.js|<root>|^)$/")


@pytest.mark.slow
def test_protocols_from_files(tmp_path: Path) -> None:
    with Server(
        tmp_path, QUORUMSCOPE_PROTOCOLS=f"{BOTH}{os.pathsep}{PROTOCOLS.with_name('primary_backup.py')}"
    ) as server:
        run_with(server, [PROTOCOLS])


@pytest.mark.release("scripts")
def test_site_lesson(tmp_path: Path) -> None:
    (lessons := tmp_path / "lessons").mkdir()
    (lessons / "22-mine.html").write_text(PROSE)
    (lessons / "22-mine.yaml").write_text(EXPERIMENT)
    with Server(tmp_path, QUORUMSCOPE_LESSONS=str(lessons), QUORUMSCOPE_NEW_ROOMS="1/2 seconds") as server:
        run_with(server, [SITE_LESSON])


@pytest.mark.slow
@with_seeds(7, fuzz=20)
def test_the_stage_shows_what_the_caption_says(seeds: range) -> None:
    run_node([CAPTIONS], {"CAPTION_SEEDS": f"{seeds.start} {len(seeds)}"})


@pytest.mark.slow
@with_seeds(40, fuzz=100)
def test_the_page_agrees_with_the_second_judge_about_every_read(seeds: range) -> None:
    run_node([READS], {"READ_SEEDS": f"{seeds.start} {len(seeds)}"})


@pytest.mark.slow
@with_seeds(4, fuzz=10)
def test_the_picture_of_gossip_agrees_with_the_run(seeds: range) -> None:
    run_node([GOSSIP], {"GOSSIP_SEEDS": f"{seeds.start} {len(seeds)}"})


@pytest.mark.slow
@with_seeds(6, fuzz=20)
def test_the_strip_and_its_caption_agree_with_the_second_judge(seeds: range) -> None:
    # The quick tests have the first few.
    run_node([STRIP], {"STRIP_SEEDS": f"{seeds.start + 3} {len(seeds)}"})


def run(request: pytest.FixtureRequest, script: Path, which: str) -> None:
    # Below a path, an address that a script builds in another way than static/js/lib/urls.js leads nowhere.
    server: Server = request.getfixturevalue("abroad" if script == TRANSLATIONS else "below_path")
    run_with(server, [script], which)


def run_with(server: Server, scripts: list[Path], *options: str) -> None:
    run_node(scripts, {"TEST_SERVER": server.address}, *options)


def run_node(scripts: list[Path], settings: dict[str, str], *options: str) -> None:
    settings |= {"PYTHON": sys.executable, "NODE_COMPILE_CACHE": str(COMPILED)}
    ran = subprocess.run(
        [*NODE, "--test-reporter=spec", "--test-force-exit", *options, RUNNER, *scripts],
        env=os.environ | settings,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        timeout=WITHIN_S,
        check=False,
    )
    print(ran.stdout)
    assert ran.returncode == 0
