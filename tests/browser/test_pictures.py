"""Record the animation in the README. Only ``make pictures`` replaces the one in docs/images."""

import io
import os
from pathlib import Path

import pytest
from PIL import Image
from playwright.sync_api import expect

from engine.model.commands import Traffic
from engine.scenarios.starts import DISTANCE_US
from tests.support import ROOT
from tests.support.browser import runs
from tests.support.browser.learner import painted
from tests.support.browser.pages import Open, settled
from tests.support.server import Server

pytestmark = [pytest.mark.browser, pytest.mark.release("pictures")]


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
    folder = ROOT / "docs" / "images" if os.environ.get("TEST_PICTURES") else tmp_path
    first.save(folder / "sandbox.gif", append_images=others, duration=[60] * len(others) + [3000], loop=0)
