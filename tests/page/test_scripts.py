"""Run the page's tests, which are written in JavaScript (see tests/support/page/page.js)."""

import os
import subprocess
import sys
from collections.abc import Iterable
from itertools import batched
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
WITH_THEIR_OWN_TEST = {TRANSLATIONS, SITE_LESSON, PROTOCOLS, CAPTIONS}

# Starting a process takes as long as a file's tests, so files share one.
FILES_PER_PROCESS = 7

# ``TEST_SCRIPT=keys pytest tests/page/test_scripts.py -k 'test_page or without_a_page'`` only runs keys.test.js.
SCRIPTS = sorted(set(HERE.rglob(f"{os.environ.get('TEST_SCRIPT', '*')}.test.js")) - WITH_THEIR_OWN_TEST)
WITH_A_SERVER = [script for script in SCRIPTS if script.parent.name not in QUICK_FOLDERS]
# The tests of the rules replace `document` and `fetch`, so those that draw can't share their process.
WITHOUT_A_SERVER = [
    [script for script in SCRIPTS if script.parent == RULES],
    [script for script in SCRIPTS if script.parent != RULES and script not in WITH_A_SERVER],
]


def name_of(scripts: Iterable[Path]) -> str:
    return " ".join(script.name.removesuffix(".test.js") for script in scripts)


def folders_of(scripts: Iterable[Path]) -> str:
    return " ".join(sorted({script.parent.name for script in scripts}))


@pytest.mark.parametrize("scripts", [scripts for scripts in WITHOUT_A_SERVER if scripts], ids=folders_of)
def test_without_a_page(scripts: list[Path]) -> None:
    run_node(scripts, {})


def test_rules_load_without_a_page() -> None:
    """Plain Node has no document, and can't find ``lit``."""
    modules = [(ROOT / name).as_uri() for name in (RULES / "modules.txt").read_text().split()]
    subprocess.run([*NODE, *(f"--import={module}" for module in modules), "--eval", "0"], timeout=WITHIN_S, check=True)


@pytest.mark.slow
@pytest.mark.parametrize("scripts", list(batched(WITH_A_SERVER, FILES_PER_PROCESS, strict=False)), ids=name_of)
def test_page(below_path: Server, scripts: tuple[Path, ...]) -> None:
    # Below a path, an address that a script builds in another way than static/js/lib/urls.js leads nowhere.
    run_with(below_path, scripts)


@pytest.mark.release("scripts")
def test_translations(abroad: Server) -> None:
    run_with(abroad, [TRANSLATIONS])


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


@pytest.mark.release("scripts")
@with_seeds(5, fuzz=20)
def test_the_stage_shows_what_the_caption_says(seeds: range) -> None:
    run_node([CAPTIONS], {"CAPTION_SEEDS": f"{seeds.start} {len(seeds)}"})


@pytest.mark.release("scripts")
@with_seeds(40, fuzz=100)
def test_the_page_agrees_with_the_second_judge_about_every_read(seeds: range) -> None:
    run_node([READS], {"READ_SEEDS": f"{seeds.start} {len(seeds)}"})


@pytest.mark.release("scripts")
@with_seeds(4, fuzz=10)
def test_the_picture_of_gossip_agrees_with_the_run(seeds: range) -> None:
    run_node([GOSSIP], {"GOSSIP_SEEDS": f"{seeds.start} {len(seeds)}"})


@pytest.mark.release("scripts")
@with_seeds(6, fuzz=20)
def test_the_strip_and_its_caption_agree_with_the_second_judge(seeds: range) -> None:
    # The quick tests have the first few.
    run_node([STRIP], {"STRIP_SEEDS": f"{seeds.start + 3} {len(seeds)}"})


def run_with(server: Server, scripts: Iterable[Path]) -> None:
    run_node(scripts, {"TEST_SERVER": server.address})


def run_node(scripts: Iterable[Path], settings: dict[str, str]) -> None:
    settings |= {"PYTHON": sys.executable, "NODE_COMPILE_CACHE": str(COMPILED)}
    ran = subprocess.run(
        [*NODE, "--test-reporter=spec", "--test-force-exit", RUNNER, *scripts],
        env=os.environ | settings,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        timeout=WITHIN_S,
        check=False,
    )
    print(ran.stdout)
    assert ran.returncode == 0
