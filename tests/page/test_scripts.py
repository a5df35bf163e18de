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


@pytest.mark.parametrize(
    "runs",
    [
        pytest.param("11737590807 1", id="a retry already has its answers"),
        pytest.param("2018297120 2", id="a delete is next to a compare-and-set of another key"),
        pytest.param("3705013723 1", id="the retry of a discarded write has succeeded"),
        pytest.param("8332196565 1", id="a leader's own copy counts last"),
        pytest.param("8332196590 1", id="a node keeps a value that looks like the late one"),
        pytest.param("8332196591 1", id="a resent write has no room for its client"),
        pytest.param("8332196692 1", id="a leader counts for two quorums"),
        pytest.param("8332196737 1", id="a late retry of a failed write reaches its quorum"),
        pytest.param("8332196763 1", id="a card only counts the five nodes that have acknowledged"),
        pytest.param("8332196790 1", id="a read misses a tombstone that is in flight"),
    ],
)
def test_a_caption_is_true_when(runs: str) -> None:
    run_node([CAPTIONS], {"CAPTION_SEEDS": runs}, "--test-skip-pattern=/^nothing is drawn|^in each/")


@pytest.mark.slow
# The seeds have a tie with a value on a folded card, a write whose replicas are being replaced, a resent increment, and
# a silent node that has left. The last ones have stale siblings, and a read that brings a value back.
@pytest.mark.parametrize(
    "runs",
    [
        "once_wrong",
        "148 1,187 1,7272 1,7641148344 1,20007 1,20014 1",
        "2018297109 1,2018297334 1,2018297030 1",
    ],
)
def test_captions_that_were_once_wrong(runs: str) -> None:
    run_node([CAPTIONS], {"CAPTION_SEEDS": runs})


@pytest.mark.slow
@with_seeds(40, fuzz=100)
def test_the_page_agrees_with_the_second_judge_about_every_read(seeds: range) -> None:
    run_node([READS], {"READ_SEEDS": f"{seeds.start} {len(seeds)}"})


@pytest.mark.slow
@with_seeds(4, fuzz=10)
def test_the_picture_of_gossip_agrees_with_the_run(seeds: range) -> None:
    run_node([GOSSIP], {"GOSSIP_SEEDS": f"{seeds.start} {len(seeds)}"})


@pytest.mark.parametrize(
    "runs",
    [
        pytest.param("4166098275 1", id="a node keeps its value against a write with the same version"),
        pytest.param("4166098278 1", id="an answer from before a wipe arrives with one of the catch-up"),
        pytest.param("4166098280 1", id="a node keeps its value against a late write that ties with it"),
        pytest.param("4166098293 1", id="a page joins during a catch-up"),
    ],
)
def test_the_picture_of_gossip_is_true_when(runs: str) -> None:
    run_node([GOSSIP], {"GOSSIP_SEEDS": runs})


@pytest.mark.slow
# Short lines without room for their labels, and a timer that's due at the moment of a restart.
@pytest.mark.parametrize("runs", ["7396779541 1,7396779561 1", "880052 1"])
def test_gossip_that_was_once_wrong(runs: str) -> None:
    run_node([GOSSIP], {"GOSSIP_SEEDS": runs})


@pytest.mark.slow
@with_seeds(6, fuzz=20)
def test_the_strip_and_its_caption_agree_with_the_second_judge(seeds: range) -> None:
    # The quick tests have the first few.
    run_node([STRIP], {"STRIP_SEEDS": f"{seeds.start + 3} {len(seeds)}"})


@pytest.mark.slow
@pytest.mark.parametrize("seed", [7559, 7832, 7897, 9455])
def test_strips_that_were_once_wrong(seed: int) -> None:
    run_node([STRIP], {"STRIP_SEEDS": f"{seed} 1"})


def test_a_mark_may_give_way_to_a_bar_at_the_strips_left_end() -> None:
    run_node([STRIP], {"STRIP_SEEDS": "8332196529 1"})


def test_a_fast_forward_does_not_promise_200_requests_in_a_comparison() -> None:
    run_node([STRIP], {"STRIP_SEEDS": "10 1"})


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
