"""Pictures of a run at one moment, drawn by the real stage. They need Chromium, but no server."""

import hashlib
import io
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path

import msgspec
from PIL import Image
from PIL.PngImagePlugin import PngInfo

from engine.kernel.journal import without_defaults
from engine.model.changes import Change
from engine.model.units import Us
from engine.protocols import OWN_DEFAULTS
from tools.chromium import launch
from webapp.i18n.catalog import ENGLISH, all_words
from webapp.paths import STATIC
from webapp.server.jobs.plugins import described_protocols

# Previews are shown small, so everything is larger than on a page.
ZOOM = 1.5
COLORS = 64

_PAGE = """<!doctype html><html lang="en"><meta charset="utf-8">
<link rel="stylesheet" href="css/framed.css"><link rel="stylesheet" href="css/lesson.css">
<style>* { animation: none !important; transition: none !important } body { background: var(--floor) }</style>
<script type="importmap">{"imports": {"lit": "./vendor/lit.js"}}</script>
<body class="in-lesson"><div class="stages">"""

_SET_UP = """async ([words, protocols]) => {
  (await import("/js/lib/words.js")).useWords(words);
  (await import("/js/lib/protocols.js")).useProtocols(protocols);
  await Promise.all([(await import("/js/draw/stage.js")).loadMarks(), document.fonts.load("1em Inter")]);
}"""

_DRAW = """async (still) => {
  const { changes, at_us, key, hides, prepared_us, operation } = JSON.parse(still);
  const names = ["draw/stage", "model/timeline", "model/scene", "model/selection", "model/picture_mode"];
  const modules = await Promise.all(names.map((name) => import(`/js/${name}.js`)));
  const { Stage, Timeline, sceneAt, Selection, WHOLE_PICTURE, hiding, withStory } = Object.assign({}, ...modules);
  const [timeline, box] = [new Timeline(), document.createElement("div")];
  timeline.append(changes);
  Object.assign(box, { className: "stage", style: "position: fixed; inset: 0; height: auto" });
  const stages = document.querySelector(".stages");
  stages.replaceChildren(box);
  // As before a lesson's prediction, this hides which messages are lost.
  stages.classList.toggle("paused", Boolean(hides.threshold));
  const scene = sceneAt(timeline, at_us, key);
  const selection = new Selection();
  if (operation) selection.change({ kind: "operation", id: operation, isOffered: true });
  const mode = withStory(hiding(WHOLE_PICTURE, hides), { prepared_us });
  new Stage(box, null).move({ scene, timeline, at_us, isMoving: false, selection, mode });
}"""


class Still(msgspec.Struct, frozen=True):
    """A moment of a run.

    Attributes:
        size: In pixels of the picture.
        key: The key whose values the nodes show.
        hides: Fields of ``Hidden`` in static/js/model/picture_types.js, such as ``quorums``.
        operation: The one to mark. By default, that's what the latest note is about.
        prepared_us: What happened before this time has only set the scene.
    """

    changes: Sequence[Change]
    at_us: Us
    size: tuple[int, int] = (1200, 630)
    key: str = "x"
    hides: Mapping[str, bool] = {}
    operation: str = ""
    prepared_us: Us = 0

    def encoded(self) -> bytes:
        """Return it as JSON. What happens after the moment doesn't count."""
        changes = [change for change in self.changes if change.at_us <= self.at_us]
        return msgspec.json.encode(msgspec.structs.replace(self, changes=changes))

    def digest(self) -> str:
        """Return a hash of the moment. Like the digest of a run, it ignores settings that have their defaults."""
        changes = [
            without_defaults(change, OWN_DEFAULTS) if change.kind == "cluster" else change
            for change in self.changes
            if change.at_us <= self.at_us
        ]
        return hashlib.sha256(msgspec.json.encode(msgspec.structs.replace(self, changes=changes))).hexdigest()[:16]

    def is_in(self, file: Path) -> bool:
        """Return True if the file is a picture of this very moment. It needs no browser."""
        if not file.is_file():
            return False
        with Image.open(file) as image:
            return image.info.get("run") == self.digest()


@contextmanager
def drawing() -> Iterator[Callable[[Still], bytes]]:
    """Yield a function that returns a still as a PNG. All stills share one page."""
    from playwright.sync_api import sync_playwright

    with sync_playwright() as playwright:
        page = launch(playwright.chromium)[0].new_page(device_scale_factor=ZOOM)
        page.route("**/*", lambda route: route.fulfill(path=STATIC / route.request.url.split("/", 3)[3]))
        page.route("http://localhost/", lambda route: route.fulfill(body=_PAGE, content_type="text/html"))
        page.goto("http://localhost/")
        page.evaluate(_SET_UP, [dict(all_words(ENGLISH)), described_protocols()])

        def draw(still: Still) -> bytes:
            width, height = still.size
            page.set_viewport_size({"width": round(width / ZOOM), "height": round(height / ZOOM)})
            page.evaluate(_DRAW, still.encoded().decode())
            image = Image.open(io.BytesIO(page.screenshot())).convert("RGB")
            file, texts = io.BytesIO(), PngInfo()
            texts.add_text("run", still.digest())
            image = image.quantize(COLORS, Image.Quantize.FASTOCTREE, dither=Image.Dither.NONE)
            image.save(file, "PNG", optimize=True, pnginfo=texts)
            return file.getvalue()

        yield draw
