"""Put a standalone page together from templates and bundles. A browser's worker has neither, so it gets the result."""

import base64
import hashlib
import re
from collections.abc import Iterable, Sequence
from functools import cache
from pathlib import Path

import jinja2
import msgspec
from markupsafe import Markup
from msgspec import Struct

from engine.model.units import Us
from webapp.bundles import PREFIX_OF_CODE, bundles_of
from webapp.i18n.catalog import ENGLISH, Language, all_words
from webapp.paths import STATIC, TEMPLATES
from webapp.player.options import DEFAULT_OPTIONS, PlayerOptions
from webapp.player.standalone import BlankPlayer, RunPart, ShownVerdict

_FONT_FACE = re.compile(r'@font-face\{[^}]*url\("?([^")]+)"?\)[^}]*\}')
# The script's prefixes match these, too, but the player has no settings dialog, and reads no history files.
_UNUSED_TEXT = re.compile(r"setting\..+\.means|check\.(refused|note)\.")
# Other alphabets use the system's font.
_LATIN_FONT = "inter-latin-wght-normal.woff2"


def standalone_page(
    part: RunPart,
    until_us: Us,
    verdict: ShownVerdict | None,
    table: Iterable[Sequence[str]],
    options: PlayerOptions = DEFAULT_OPTIONS,
    *,
    is_small: bool = False,
) -> str:
    """Return the HTML of a page that plays a part of a run that ends at ``until_us``.

    Args:
        table: The rows to show until the player has started.
        is_small: Leave out what the run can do without, since a notebook repeats the page in every output.
    """
    needs_more = any(change.kind in ("console", "strip") for change in (*part.keyframe, *part.changes))
    return _blank_player(ENGLISH, is_full=needs_more or not is_small).page_of(part, until_us, verdict, table, options)


def blank_player_json(language: Language) -> bytes:
    """Return the ``BlankPlayer`` for any room."""
    return msgspec.json.encode(_blank_player(language, is_full=True))


def _blank_player(language: Language, *, is_full: bool) -> BlankPlayer:
    files = _files(is_full=is_full)
    hashes = [_hash(files.loader), _hash(files.script)]
    page = _render("standalone", language, loader=Markup(files.loader), script_hashes=hashes)
    return BlankPlayer(
        page=page,
        body=_render("parts/standalone_body", language, is_full=is_full),
        styles=files.styles,
        script=files.script,
        words={
            code: text
            for code, text in all_words(language).items()
            if code.startswith(files.code_prefixes) and not _UNUSED_TEXT.match(code)
        },
        part_note=language.words["saved.part"],
    )


class _Files(Struct, frozen=True):
    """What a page has besides its run. ``code_prefixes`` select the texts that the script needs."""

    loader: str
    script: str
    styles: str
    code_prefixes: tuple[str, ...]


@cache
def _bundles() -> Path:
    return bundles_of(STATIC)


@cache
def _files(*, is_full: bool) -> _Files:
    bundles = _bundles()
    page = "standalone_full" if is_full else "standalone"
    script = _source(bundles / f"js/player/{page}_page.js")
    styles = _source(bundles / "css/standalone.css")
    if is_full:
        styles += _source(bundles / "css/console.css") + _source(bundles / "css/strip.css")

    def inlined(font_face: re.Match[str]) -> str:
        url = font_face[1]
        if not url.endswith(_LATIN_FONT):
            return ""
        font = base64.b64encode((bundles / "vendor" / _LATIN_FONT).read_bytes()).decode()
        return font_face[0].replace(url, f"data:font/woff2;base64,{font}")

    return _Files(
        loader=_source(bundles / "js/player/standalone_loader.js"),
        script=script,
        styles=_FONT_FACE.sub(inlined, styles),
        code_prefixes=tuple(set(PREFIX_OF_CODE.findall(script))),
    )


def _source(bundle: Path) -> str:
    """Return a bundle without its last line, which links to the source map."""
    return bundle.read_text(encoding="utf-8").rstrip().rpartition("\n")[0]


def _hash(script: str) -> str:
    return base64.b64encode(hashlib.sha256(script.encode()).digest()).decode()


_TEMPLATES = jinja2.Environment(loader=jinja2.FileSystemLoader(TEMPLATES), autoescape=True)


def _render(name: str, language: Language, **values: object) -> str:
    return _TEMPLATES.get_template(f"player/{name}.html").render(language=language, words=language.words, **values)
