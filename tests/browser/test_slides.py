"""A presenter's remote in real reveal.js slides. Each deck has three: a run, a text, and another run."""

import re
import subprocess
from collections.abc import Iterator
from pathlib import Path

import nbformat
import pytest
from nbconvert import SlidesExporter
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook, new_output
from playwright.sync_api import Browser, Page, expect

import quorumscope as qs
from tests.support.browser.pages import DESKTOP
from tests.support.server import Server
from tests.support.shown_runs import stale_read
from tools import programs

pytestmark = [pytest.mark.browser, pytest.mark.release("notebooks")]

# The clock at the start, after the write, and after the read.
STOPS = ("0.00 ms", "5.00 ms", "9.00 ms")


@pytest.fixture
def page(browser: Browser) -> Iterator[Page]:
    with browser.new_context(viewport=DESKTOP) as context:
        context.route("https://**", lambda route: route.abort())
        yield context.new_page()


def lecture(run: str, *titles: str) -> nbformat.NotebookNode:
    """Return a notebook with a slide for each title. Those that start with "Run" have this HTML as an output."""
    cells = []
    for title in titles or ("Run 1", "Text", "Run 2"):
        cells.append(new_markdown_cell(f"## {title}", metadata={"slideshow": {"slide_type": "slide"}}))
        if title.startswith("Run"):
            cells.append(new_code_cell("run", outputs=[new_output("display_data", {"text/html": run})]))
    kernel = {"name": "python3", "language": "python", "display_name": "Python"}
    return new_notebook(cells=cells, metadata={"kernelspec": kernel})


def open_with_nbconvert(page: Page, notebook: nbformat.NotebookNode, folder: Path) -> None:
    # By default, it loads these versions from a CDN.
    exporter = SlidesExporter(
        reveal_url_prefix=programs.npm_package("reveal.js", "4.0.2").as_uri(),
        require_js_url=(programs.npm_package("requirejs", "2.1.10") / "require.js").as_uri(),
    )
    path = folder / "lecture.html"
    path.write_text(exporter.from_notebook_node(notebook)[0], encoding="utf-8")
    page.goto(path.as_uri())
    page.wait_for_selector(".reveal.ready")


def check_position(page: Page, title: str, clock: str | None) -> None:
    slide = page.locator(".slides > section.present")
    expect(slide.locator("h2")).to_contain_text(title)
    if clock:
        expect(slide.frame_locator("iframe").locator("#clock")).to_have_text(clock, timeout=30_000)
        expect(slide.frame_locator("iframe").locator("#run")).to_have_text("Play")


def check_remote(page: Page, *, takes_focus: bool = False) -> None:
    """Go to the end and back: first with keys alone, and then with a click on the player before each key.

    If the player ``takes_focus``, it does so after a message from the slides. A script can press before that arrives.
    """
    positions = [*(("Run 1", clock) for clock in STOPS), ("Text", None), *(("Run 2", clock) for clock in STOPS)]
    check_position(page, *positions[0])
    frame = page.locator(".slides > section.present iframe")
    for clicks, forward, back in (
        (False, "PageDown", "PageUp"),
        (False, "Space", "Shift+Space"),
        (True, "PageDown", "PageUp"),
        (True, "Space", "Shift+Space"),
        (True, "ArrowRight", "ArrowLeft"),
    ):
        for key, way in (forward, positions), (back, positions[::-1]):
            for position in way[1:]:
                if takes_focus and frame.count():
                    expect(frame).to_be_focused()
                if clicks and frame.count():
                    frame.content_frame.locator("g.node").first.click()
                page.keyboard.press(key)
                check_position(page, *position)
        # From now on, steps take no time.
        page.emulate_media(reduced_motion="reduce")
    frame.content_frame.locator("#run").click()
    page.keyboard.press("Escape")
    expect(page.locator(".reveal")).to_have_class(re.compile(r"\boverview\b"))


def test_quarto(page: Page, tmp_path: Path) -> None:
    # Quarto makes a title slide from the first heading.
    notebook = lecture(qs.check(stale_read())._repr_html_(), "Title", "Run 1", "Text", "Run 2")
    nbformat.write(notebook, tmp_path / "lecture.ipynb")
    subprocess.run([*programs.quarto(), "render", "lecture.ipynb", "--to", "revealjs"], cwd=tmp_path, check=True)
    page.goto((tmp_path / "lecture.html").as_uri())
    page.wait_for_selector(".reveal.ready")
    page.keyboard.press("PageDown")
    check_remote(page)


def test_the_element(page: Page, server: Server, tmp_path: Path) -> None:
    script = f'<script src="{server.address}embed/quorum-scope.js"></script>'
    element = f'<quorum-scope run="{stale_read().link()}" speed="0.01"></quorum-scope>'
    open_with_nbconvert(page, lecture(script + element), tmp_path)
    check_remote(page)


def test_a_saved_file_in_a_frame_that_cannot_reach_the_slides(page: Page, tmp_path: Path) -> None:
    stale_read().save_html(tmp_path / "run.html")
    frame = '<iframe src="run.html" width="800" height="500"></iframe>'
    open_with_nbconvert(page, lecture(frame, "Title", "Run 1", "Text", "Run 2"), tmp_path)
    page.keyboard.press("PageDown")
    check_remote(page, takes_focus=True)


def test_two_runs_on_one_slide_take_turns(page: Page, tmp_path: Path) -> None:
    output = stale_read()._repr_html_().replace('height="500"', 'height="250"')
    open_with_nbconvert(page, lecture(output * 2, "Runs", "Text"), tmp_path)
    for stops in (0, 0), (1, 0), (2, 0), (2, 1), (2, 2):
        for place, stop in enumerate(stops):
            expect(page.frame_locator("iframe").nth(place).locator("#clock")).to_have_text(STOPS[stop])
        page.keyboard.press("PageDown")
    check_position(page, "Text", None)
