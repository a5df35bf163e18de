"""Compare the page's main states with the approved screenshots in docs/gallery.

Before a release, ``make pictures`` updates them, and puts each state on every screen into dist/gallery. Runs are links
with exact times, so only the rendering of text and edges can differ.
"""

import io
import os
import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import msgspec
import pytest
from PIL import Image, ImageChops
from playwright.sync_api import Page, expect

from engine.model.commands import AddNode, Traffic
from engine.scenarios.starts import DISTANCE_US
from tests.support import ROOT
from tests.support.browser import class_scenes, runs
from tests.support.browser.axe import check_accessible
from tests.support.browser.lab import fragment
from tests.support.browser.learner import painted
from tests.support.browser.pages import DESKTOP, PHONE, TABLET, Open, in_scheme, settled
from tests.support.browser.pictures import TROUBLED, State, compare, row, select, view
from tests.support.server import Server
from tools.programs import needs_linux
from webapp.lab.exercises import exercises
from webapp.lab.feedback import report_on

pytestmark = [pytest.mark.browser, pytest.mark.release("pictures")]

GALLERY = ROOT / "docs" / "gallery"
ALL_PICTURES = ROOT / "dist" / "gallery"

# Shrink both images first. A pixel differs if a color is off by more than this, out of 255.
TOLERANCE = 40
COARSER = 4
# Fonts and edges vary between machines. A missing or moved element changes more pixels than this.
SHARE_MAX = 0.005

SCREENS = {
    "desktop": (DESKTOP, "light"),
    "desktop-dark": (DESKTOP, "dark"),
    "tablet": (TABLET, "light"),
    "phone": (PHONE, "light"),
}

FLYING = [(0.0, runs.Write("A", "x", "apple")), (30.0, runs.Write("B", "x", "pear")), (30.4, runs.Read("A", "x"))]
FAILED = [
    (0.0, runs.Write("A", "x", "apple")),
    *((40.0, runs.Crash(node)) for node in ("n1", "n2", "n3")),
    (41.0, runs.Write("A", "x", "plum")),
]
CUT = [
    (0.0, runs.Write("A", "x", "apple")),
    (40.0, runs.Partition((("n1", "n2", "A"), ("n3", "n4", "n5", "B")))),
    (41.0, runs.Write("B", "x", "pear")),
]
BUSY = [(0.0, runs.Workload(rate=300, read_share=0.5, keys=1)), (20.0, runs.Crash("n2")), (32.0, runs.Restart("n2"))]
READ = [(0.0, runs.Write("A", "x", "apple")), (30.0, runs.Read("B", "x"))]


def grown(count: int) -> list:
    """Return a run with this many nodes, in which n3 misses a write, and a majority is read."""
    majority = count // 2 + 1
    return [
        *[(0.0, AddNode())] * (count - 5),
        (1000.0, runs.Configure(n=count, w=majority, r=majority)),
        (2000.0, runs.Write("A", "x", "apple")),
        (2010.0, runs.Crash("n3")),
        (2020.0, runs.Write("A", "x", "plum")),
        (2030.0, runs.Read("B", "x")),
    ]


def nothing(page: Page) -> None:
    pass


def measured(page: Page) -> None:
    row("measure")(page)
    expect(page.locator("#lab table td")).not_to_have_count(0, timeout=60_000)
    expect(page.locator("#lab progress")).to_be_hidden(timeout=60_000)
    expect(page.locator("#staleness-measured")).not_to_be_empty()


def branched(page: Page) -> None:
    for at_us in (10_000, 20_000):
        page.evaluate("at_us => window.quorumscope.playhead.seek(at_us)", at_us)
        page.evaluate("() => window.quorumscope.actions.fork()")
        page.wait_for_function("() => quorumscope.run.room === quorumscope.joined.room")
    expect(page.locator("#branch-count")).to_have_text("3")
    page.keyboard.press("b")
    expect(page.locator("#branch-tree .thumbnail:has(g.node)")).to_have_count(3)


def verdict(page: Page) -> None:
    page.click("#verdict")
    expect(page.locator("#verdict-why")).to_be_visible()
    # If the badge is still moving, Playwright scrolls before it tries the click again.
    page.evaluate("scrollTo(0, 0)")


STATES: dict[str, tuple[str, list, float, State]] = {
    "messages-in-flight": ("five-nodes", FLYING, 30.7, nothing),
    "write-fails": ("five-nodes", FAILED, 44.0, nothing),
    "trouble": ("five-nodes", TROUBLED, 43.0, select("node", "n2")),
    "partition": ("five-nodes", CUT, 44.0, nothing),
    "space-and-time": ("new-old-inversion", [], 26.0, view("spacetime")),
    "paxos": ("last-seat-with-paxos", [], 7.6, nothing),
    "why": ("five-nodes", READ, 34.0, select("operation", "op2")),
    "violation": ("new-old-inversion", [], 26.0, verdict),
    "side-by-side": ("five-nodes", FLYING, 30.7, compare),
    "staleness": ("five-nodes", BUSY, 40.0, measured),
    "branches": ("five-nodes", FLYING, 60.0, branched),
    "sixteen-nodes": ("five-nodes", grown(16), 2040.0, nothing),
    "fifty-nodes": ("five-nodes", grown(50), 2040.0, nothing),
    "leader": ("leader-dies", [], 12.0, nothing),
    "siblings": ("siblings", [], 20.0, select("node", "n1")),
}


def shown(page: Page) -> None:
    """The second step of a lesson, after its first task."""
    page.click("#lesson-next")
    page.click("[data-next-move]")
    expect(page.locator("[data-switch][data-next-move]")).to_have_count(5)
    expect(page.locator("g.message")).to_have_count(0)


def surprised(page: Page) -> None:
    """The essay after two clicks."""
    page.emulate_media(reduced_motion="reduce")
    for name in ("Crash a node", "Restart n3"):
        page.get_by_role("button", name=name).click()
    expect(page.locator(".opening .caption")).to_contain_text("Cleo ordered plum, but gets apple")


def refuted(page: Page) -> None:
    """The last step of the card's stale read."""
    page.evaluate("quorumscope.playhead.seek(0)")
    page.click("[data-guarantee=fresh_reads] button")
    for _ in range(4):
        page.get_by_role("button", name="Next").click()
    expect(page.locator("#counterexample .stage")).to_contain_text("Stale")
    # The page behind the dialog may have scrolled before it had its final height.
    page.locator("#guarantees").evaluate("card => card.scrollIntoView({ block: 'center' })")


def delayed(page: Page) -> None:
    page.get_by_role("button", name="Ada → n2").click()
    expect(page.locator(".message.held")).to_have_count(1)


def broken(page: Page) -> None:
    page.get_by_role("button", name="Break it").click()
    expect(page.locator(".chart-says")).to_be_visible(timeout=60_000)


def shared(page: Page) -> None:
    """The same failure, from a link."""
    source = exercises()["writing-back"].start
    report = report_on(source, "writing-back")
    link = {"source": source, "charts": report.charts, "recording": report.recording}
    page.goto(page.url + fragment(msgspec.to_builtins(link)))
    expect(page.locator(".chart-says")).to_be_in_viewport()


# Other pages: the address, what to wait for, and what to do there.
PAGES: dict[str, tuple[str, str, State]] = {
    "home": ("", "g.node", surprised),
    "course": ("course", "[data-state=next]", nothing),
    "lesson": ("lessons/five-masters", "g.node", shown),
    "show-me": (f"run#{runs.packed(until_ms=0, scenario=runs.SMALLEST_QUORUMS)}", "[data-guarantee]", refuted),
    "challenge": ("challenges/slow_mail", "g.node", delayed),
    "history": ("linearizability", "text=No order works", nothing),
    "lab": ("lab/writing-back", ".cm-line", broken),
    "lab-shared": ("lab/writing-back", ".cm-line", shared),
}

# Pages of a class, as its members see them.
CLASSES: dict[str, class_scenes.Scene] = {
    "class-grid": class_scenes.grid,
    "class-teacher": class_scenes.teacher,
    "class-projector": class_scenes.projector,
    "class-student": class_scenes.student,
}

ALL = (*STATES, *PAGES, *CLASSES)

# Git has one approved screenshot of each state. This is its screen.
APPROVED = dict.fromkeys(ALL, "desktop") | {
    "why": "phone",
    "course": "phone",
    "lesson": "desktop-dark",
    "lab-shared": "phone",
    "class-student": "phone",
    "trouble": "desktop-dark",
    "partition": "tablet",
    "challenge": "tablet",
}


@pytest.fixture
def site(request: pytest.FixtureRequest, server: Server, state: str) -> Server:
    """The server for this state. Only the lab needs Python in the browser, which takes time to build."""
    if state == "lab":
        request.getfixturevalue("built_lab")
    return server


# Other systems draw text differently, and their Chromium ignores our choice of fonts.
@needs_linux
@pytest.mark.parametrize(("state", "screen"), [*APPROVED.items()])
def test_the_page_looks_like_the_approved_screenshot(
    site: Server, open_page: Open, tmp_path: Path, subtests: pytest.Subtests, state: str, screen: str
) -> None:
    name = f"{state}-{screen}.png"
    with taken(site, open_page, state, *SCREENS[screen]) as page:
        if os.environ.get("TEST_PICTURES"):
            save(page, ALL_PICTURES / name)
            shutil.copy(ALL_PICTURES / name, GALLERY)
            return
        save(page, tmp_path / name)
        share = difference(tmp_path / name, GALLERY / name)
        assert share <= SHARE_MAX, (
            f"{share:.1%} of {name} is different: look at {tmp_path / name}, then `make pictures`"
        )
        check_page(page, subtests, state, screen)


@pytest.mark.parametrize(
    ("state", "screen"), [(state, screen) for state in ALL for screen in SCREENS if screen != APPROVED[state]]
)
def test_the_page_fits_the_other_screens(
    site: Server, open_page: Open, subtests: pytest.Subtests, state: str, screen: str
) -> None:
    with taken(site, open_page, state, *SCREENS[screen]) as page:
        if os.environ.get("TEST_PICTURES"):
            save(page, ALL_PICTURES / f"{state}-{screen}.png")
            return
        settled(page)
        check_page(page, subtests, state, screen)


def check_page(page: Page, subtests: pytest.Subtests, state: str, screen: str) -> None:
    """Check that the page doesn't scroll sideways. Run axe on the sandbox, because other pages have tests for that."""
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")
    for scheme in ("light", "dark") if state in STATES and screen == "desktop" else ():
        with subtests.test(scheme=scheme):
            in_scheme(page, scheme)
            check_accessible(page)


def test_the_animation_in_the_readme_shows_what_its_description_says(
    server: Server, open_page: Open, tmp_path: Path
) -> None:
    story = [
        (0.0, runs.Configure(distance_us=DISTANCE_US)),
        (0.0, Traffic("steady")),
        *((13.0, runs.Crash(node)) for node in ("n1", "n2")),
        (31.0, runs.Configure(w=1, r=1)),
        # While a cluster runs, a node gossips when it returns.
        (43.4, runs.Restart("n1")),
    ]
    page = open_page(runs.link(server, *story, until_ms=47, scenario="five-nodes"), {"width": 1280, "height": 720})
    page.wait_for_function("() => window.quorumscope.timeline.from_us === 0")

    def seek(at_us: int) -> None:
        page.evaluate("at_us => window.quorumscope.playhead.seek(at_us)", at_us)
        painted(page)
        settled(page)

    seek(30_950)
    expect(page.locator("g.node[data-status=down]")).to_have_count(2)
    expect(page.locator("g.client[data-outcome=ok]")).to_have_count(2)
    seek(43_300)
    expect(page.locator("g.client[data-client=B]")).to_have_attribute("data-outcome", "stale")
    seek(43_900)
    expect(page.locator("g.node", has_text="plum")).to_have_count(2)
    seek(47_000)
    expect(page.locator("g.node", has_text="cocoa")).to_have_count(4)

    # The caption, the cluster, and the strip.
    world, controls = (page.locator(part).bounding_box() for part in ("#main > .world", ".world > .controls"))
    assert world and controls
    clip = world | {"height": controls["y"] - world["y"]}
    frames = []
    for at_us in range(7_400, 47_100, 100):
        seek(at_us)
        frames.append(Image.open(io.BytesIO(page.screenshot(clip=clip))).convert("RGB"))
    # With one palette, a frame only stores what has changed.
    samples = Image.new("RGB", (frames[0].width, frames[0].height * len(frames[::25])))
    for place, frame in enumerate(frames[::25]):
        samples.paste(frame, (0, place * frame.height))
    palette = samples.quantize(255, Image.Quantize.MEDIANCUT)
    first, *others = (frame.quantize(palette=palette, dither=Image.Dither.NONE) for frame in frames)
    folder = GALLERY.with_name("images") if os.environ.get("TEST_PICTURES") else tmp_path
    first.save(folder / "sandbox.gif", append_images=others, duration=[60] * len(others) + [3000], loop=0)


@contextmanager
def taken(server: Server, open_page: Open, state: str, viewport: dict, scheme: str) -> Iterator[Page]:
    """Open the page and bring it into this state."""
    if state in CLASSES:
        with class_scenes.class_page(server, open_page, CLASSES[state], viewport, scheme) as page:
            yield page
        return
    if state in PAGES:
        address, ready, act = PAGES[state]
        page = open_page(f"{server.address}{address}", viewport, scheme, lambda page: page.wait_for_selector(ready))
    else:
        scenario, commands, until_ms, act = STATES[state]
        page = open_page(runs.link(server, *commands, until_ms=until_ms, scenario=scenario), viewport, scheme)
        page.wait_for_function("() => window.quorumscope.timeline.from_us === 0")
    act(page)
    class_scenes.remove_warnings(page)
    yield page


def save(page: Page, file: Path) -> None:
    page.evaluate("document.fonts.ready")
    painted(page)
    settled(page)
    file.parent.mkdir(parents=True, exist_ok=True)
    with Image.open(io.BytesIO(page.screenshot(caret="hide"))) as picture:
        picture.convert("RGB").quantize(256, Image.Quantize.MEDIANCUT, dither=Image.Dither.NONE).save(
            file, optimize=True
        )


def test_the_gallery_has_exactly_these_screenshots() -> None:
    named = {f"{state}-{screen}.png" for state, screen in APPROVED.items()}
    assert {path.name for path in GALLERY.glob("*.png")} == named
    readme = (GALLERY / "README.md").read_text()
    assert {name for name in named if name not in readme} == set()


def difference(first: Path, other: Path) -> float:
    pictures = []
    for path in (first, other):
        with Image.open(path) as picture:
            size = (picture.width // COARSER, picture.height // COARSER)
            pictures.append(picture.convert("RGB").resize(size, Image.Resampling.BOX))
    assert pictures[0].size == pictures[1].size
    apart = ImageChops.difference(*pictures)
    off = Image.eval(apart, lambda value: 255 if value > TOLERANCE else 0).convert("L").point(lambda v: 255 if v else 0)
    return off.histogram()[255] / (off.width * off.height)
