"""Copying links, and exporting images, a video, and data (tests/page/rooms/share.test.js tests the links)."""

import base64
import subprocess
from pathlib import Path
from xml.etree import ElementTree

import pytest
from playwright.sync_api import Download, Page, expect

from tests.support.browser.pages import Open, arrived, drawn
from tests.support.browser.runs import Crash, Read, Write, link
from tests.support.browser.sandbox import open_dialog, take
from tests.support.portable_svg import check_portable, texts
from tests.support.server import CONSOLE, Server

pytestmark = pytest.mark.browser

# The size of an image, its number of frames, and the number of colors in the first.
INSPECT_PICTURE = """async ([bytes, type]) => {
  const data = Uint8Array.from(atob(bytes), (letter) => letter.charCodeAt(0));
  const decoder = new ImageDecoder({ data, type });
  await decoder.tracks.ready;
  const { image } = await decoder.decode();
  await decoder.completed;
  const [width, height] = [image.displayWidth, image.displayHeight];
  const canvas = new OffscreenCanvas(width, height);
  const context = canvas.getContext("2d");
  context.drawImage(image, 0, 0);
  const colours = new Set(new Uint32Array(context.getImageData(0, 0, width, height).data.buffer)).size;
  return { width, height, colours, frames: decoder.tracks.selectedTrack.frameCount };
}"""


def a_run(server: Server, open_page: Open) -> Page:
    """A paused run with a write, a crash, and a read."""
    write, read = Write("A", "x", "apple"), Read("B", "x")
    page = open_page(link(server, (1, write), (8, Crash("n2")), (9, read), until_ms=16))
    arrived(page)
    drawn(page)
    return page


def unfold(page: Page, part: str) -> None:
    page.locator("#share-dialog details", has_text=part).locator("summary").click()


def content(download: Download) -> bytes:
    return Path(download.path()).read_bytes()


def inspect_picture(page: Page, picture: bytes, kind: str) -> dict:
    return page.evaluate(INSPECT_PICTURE, [base64.b64encode(picture).decode(), f"image/{kind}"])


def test_images_and_a_video_are_exported(server: Server, open_page: Open) -> None:
    page = a_run(server, open_page)
    open_dialog(page)
    unfold(page, "Download images and data")
    svg = ElementTree.fromstring(content(take(page, "[data-export=stage-svg]")))
    size = [round(float(svg.get(side, "0"))) for side in ("width", "height")]
    assert size == [940, 584]
    assert any(text.startswith("Ben reads apple v1") for text in texts(svg))
    assert {"n1", "n2", "n3", "n4", "n5"} <= texts(svg)
    check_portable(svg)
    picture = inspect_picture(page, content(take(page, "[data-export=stage-png]")), "png")
    assert [picture["width"], picture["height"]] == [2 * side for side in size]
    assert picture["colours"] > 20

    svg = ElementTree.fromstring(content(take(page, "[data-export=spacetime-svg]")))
    assert {"Ada", "Ben", "n1", "n5"} <= texts(svg)
    assert {"write", "apple", "OK"} <= texts(svg)
    check_portable(svg)
    picture = inspect_picture(page, content(take(page, "[data-export=spacetime-png]")), "png")
    assert picture["width"] == round(2 * float(svg.get("width", "0")))
    assert picture["colours"] > 20

    page.keyboard.press("Escape")
    # The first millisecond of the write is enough, and takes little time to draw.
    page.evaluate("quorumscope.playhead.seek(2000)")
    page.click("#share")
    film = inspect_picture(page, content(take(page, "[data-export=gif]")), "gif")
    assert (film["width"], film["height"]) == (720, 504)
    assert film["frames"] > 10
    assert film["colours"] > 10
    expect(page.locator("#gif-state")).to_contain_text("Covers 0.00 to ")
    expect(page.locator("#gif-progress")).to_be_hidden()
    expect(page.locator(".offscreen")).to_have_count(0)


def test_the_saved_player_opens_with_the_chosen_view_and_saves_images(
    server: Server, open_page: Open, tmp_path: Path
) -> None:
    page = a_run(server, open_page)
    open_dialog(page)
    unfold(page, "Embed in a page or slide")
    page.select_option("#embed-view", "both")
    page.fill("#embed-from", "15")
    page.uncheck("#embed-loop")
    take(page, "#export-player").save_as(tmp_path / "run.html")

    page.goto((tmp_path / "run.html").as_uri())
    expect(page.locator("#spacetime")).to_be_visible()
    page.click("#details-toggle")
    page.click("#downloads summary")
    svg = ElementTree.fromstring(content(take(page, "[data-export=stage-svg]")))
    assert {"apple", "down"} <= texts(svg)
    assert content(take(page, "[data-export=spacetime-png]")).startswith(b"\x89PNG")


@pytest.mark.release("pages")
def test_links_are_copied_and_the_command_line_reads_the_data(server: Server, open_page: Open, tmp_path: Path) -> None:
    page = a_run(server, open_page)
    page.context.grant_permissions(["clipboard-read", "clipboard-write"])
    open_dialog(page)
    page.click("[data-copy=share-run]")
    expect(page.locator("[data-copy=share-run]")).to_have_text("Copied")
    assert page.evaluate("navigator.clipboard.readText()") == page.input_value("#share-run")

    unfold(page, "Download images and data")
    log, history = tmp_path / "log.jsonl", tmp_path / "operations.jsonl"
    log.write_bytes(content(take(page, "#export-log")))
    history.write_bytes(content(take(page, "#export-history")))
    run = subprocess.run([CONSOLE, "run", log, "--digest"], capture_output=True, text=True, check=True)
    assert run.stdout.split()[-1] == page.inner_text("#share-digest")
    check = subprocess.run([CONSOLE, "check", history], capture_output=True, text=True, check=False)
    assert check.returncode == 0, check.stdout + check.stderr
