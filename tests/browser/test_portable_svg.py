"""In other programs, an exported SVG looks like the drawing in the page."""

import subprocess
from collections.abc import Callable
from io import BytesIO
from pathlib import Path
from xml.etree import ElementTree

import pytest
from PIL import Image, ImageChops, ImageFilter
from playwright.sync_api import Page

from engine import SCENARIOS
from engine.model.units import MS
from tests.support.browser.pages import Open, arrived, drawn
from tests.support.browser.runs import SMALLEST_QUORUMS, Crash, Read, Write, link
from tests.support.browser.sandbox import open_dialog, take
from tests.support.portable_svg import check_portable
from tests.support.server import Server
from tools.programs import program

pytestmark = pytest.mark.browser

WINDOW = {"width": 1600, "height": 1000}
CAPTION_HEIGHT = 84
# Of 255, after blurring, since programs smooth edges differently.
DIFFERENCE_MAX = 40

KEEP_DRAWINGS = """() => new MutationObserver((changes) => {
  const removed = changes.flatMap(({ removedNodes }) => [...removedNodes]);
  window.drawing = removed.find((box) => box.matches(".offscreen"))?.cloneNode(true) ?? window.drawing;
}).observe(document.body, { childList: true })"""
SHOW_DRAWING = """() => {
  document.querySelector("#share-dialog").close();
  Object.assign(drawing.style, { left: 0, zIndex: 1000, background: "var(--surface)" });
  // A picture leaves out the cards that only have buttons.
  for (const card of drawing.querySelectorAll(".client.folded")) card.remove();
  document.body.append(drawing);
}"""
HIDE_DRAWING = """() => {
  drawing.remove();
  document.querySelector("#share-dialog").showModal();
}"""


def librsvg(svg: Path) -> None:
    subprocess.run([program("rsvg-convert"), svg, "--output", svg.with_suffix(".png")], check=True)


def libreoffice(svg: Path) -> None:
    profile = f"-env:UserInstallation={svg.with_name('profile').as_uri()}"
    subprocess.run([program("lodraw"), profile, "--convert-to", "png", "--outdir", svg.parent, svg], check=True)


def export_views(page: Page, folder: Path) -> dict[Path, Image.Image]:
    """Return the file of each view, with a screenshot of the drawing that it was copied from."""
    arrived(page)
    drawn(page)
    open_dialog(page)
    page.click("#share-dialog details:has([data-export=gif]) summary")
    page.evaluate(KEEP_DRAWINGS)
    screenshots = {}
    for view in ("stage", "spacetime"):
        file = folder / f"{view}.svg"
        take(page, f"[data-export={view}-svg]").save_as(file)
        check_portable(ElementTree.parse(file).getroot())
        page.evaluate(SHOW_DRAWING)
        screenshots[file] = Image.open(BytesIO(page.screenshot())).convert("RGB")
        page.evaluate(HIDE_DRAWING)
    return screenshots


def difference(svg: Path, screenshot: Image.Image) -> int:
    """Return how much a converted file differs from a screenshot, where it differs most."""
    width, height = (int(ElementTree.parse(svg).getroot().attrib[side]) for side in ("width", "height"))
    with Image.open(svg.with_suffix(".png")) as converted:
        # LibreOffice may stretch it by a pixel, and leave its edge white.
        drawing = converted.convert("RGB").resize((width, height)).crop((0, CAPTION_HEIGHT, width, height))
    inside = (2, 2, min(drawing.width, screenshot.width) - 2, min(drawing.height, screenshot.height) - 2)
    blurred = [image.crop(inside).filter(ImageFilter.GaussianBlur(2)) for image in (drawing, screenshot)]
    return max(ImageChops.difference(*blurred).tobytes())


def check_views(page: Page, convert: Callable[[Path], None], folder: Path) -> None:
    for file, screenshot in export_views(page, folder).items():
        convert(file)
        assert difference(file, screenshot) <= DIFFERENCE_MAX, file


@pytest.mark.parametrize(
    "convert",
    [
        pytest.param(librsvg, marks=pytest.mark.release("libreoffice")),
        pytest.param(libreoffice, marks=pytest.mark.release("libreoffice")),
    ],
)
def test_both_views_look_as_in_the_page(
    server: Server, open_page: Open, tmp_path: Path, convert: Callable[[Path], None]
) -> None:
    commands = (1, Write("A", "x", "piña 😀")), (8, Crash("n2")), (9, Read("B", "x"))
    page = open_page(link(server, *commands, until_ms=16, scenario=SMALLEST_QUORUMS), WINDOW)
    check_views(page, convert, tmp_path)


@pytest.mark.release("libreoffice")
@pytest.mark.parametrize("name", ["leader-dies", "partition", "rumor", "siblings", "three-datacenters"])
def test_other_kinds_of_clusters_look_as_in_the_page(
    server: Server, open_page: Open, tmp_path: Path, name: str
) -> None:
    page = open_page(link(server, until_ms=SCENARIOS[name].ends_us / MS, scenario=name), WINDOW, "dark")
    check_views(page, librsvg, tmp_path)
