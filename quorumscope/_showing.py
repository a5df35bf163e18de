"""Show a run: in a notebook, in a file, or in the sandbox. The picture comes from a replay, when it's asked for.

Rooms, templates, and browsers are only imported then. Most programs never need them, and would start a third slower.
"""

import os
import sys
import warnings
from functools import partial
from html import escape
from pathlib import Path
from typing import TYPE_CHECKING, Any

from msgspec import Struct, structs

from engine import ENGINE_VERSION, Refused, Scenario, Scripted
from engine.model.units import Us
from quorumscope._errors import explained
from quorumscope._text import Table, as_html, as_markdown, as_text
from webapp.i18n.catalog import explain
from webapp.player.options import DEFAULT_OPTIONS, PlayerOptions, player_options
from webapp.runs.scenarios import entries_of, text_of
from webapp.store.log_store import RoomRow

if TYPE_CHECKING:
    from webapp.player.standalone import Playable, ShownVerdict

# A notebook that doesn't trust an output removes its iframe, and then the fallback shows. A narrow player is upright.
_OUTPUT = """\
<div class="quorumscope-run {kind} tex2jax_ignore mathjax_ignore">
<style>
.quorumscope-run {{ container-type: inline-size; width: 100% }}
.quorumscope-run > iframe {{ display: block; box-sizing: border-box; max-width: 100%; max-height: none;
  border: 1px solid #8886 }}
.quorumscope-run > iframe + div {{ display: none }}
@container (width < 544px) {{ .quorumscope-run > .auto-height {{ height: 660px }} }}
</style>
<iframe title="A run of Quorumscope" class="{sizing}" width="{width}" height="{height}" srcdoc="{page}"></iframe>
<div class="quorumscope-fallback">{still}{table}
<p>To play this run, open it in Jupyter, and trust the notebook.</p></div>
</div>"""
_STILL = '<img src="{url}" width="700" alt="A picture of the run that is described below">'
# In pixels. It fits on a slide, below a title and a line of code.
_HEIGHT_DEFAULT = 500


class RunLog(Struct, frozen=True):
    """Everything that determines a run up to a moment."""

    scenario: Scenario
    seed: int
    commands: tuple[Scripted, ...]
    until_us: Us

    def playable(self) -> Playable:
        """Return it for a page. Unlike a room, that takes any scenario."""
        from webapp.player.standalone import Playable
        from webapp.runs.run import Run

        row = RoomRow("python", ENGINE_VERSION, "", self.seed, self.until_us)
        return Playable(row, entries_of(self.commands), self.until_us, partial(Run, row, scenario=self.scenario))


def _is_in_notebook() -> bool:
    ipython = sys.modules.get("IPython")
    return ipython is not None and hasattr(ipython.get_ipython(), "kernel")


class ShowsRun:
    """The ways to look at the run of a simulation, a verdict, or a counterexample."""

    __slots__ = ()

    @explained()
    def show(self, **options: Any) -> None:
        """Play the run in a notebook, or else in your browser. Verdicts and counterexamples can, too.

        Of a long run, you see a few hundred operations. Without a run or a browser, this prints a table.

        Args:
            options: from_ms, to_ms, view, theme, width, and height, as for an embedded cluster.
        """
        player = player_options(**options)
        if _is_in_notebook():
            sys.modules["IPython"].display.display(self._formats(player), raw=True)
        elif not self._open_in_browser(options):
            print(as_text(*self._description_for(player)))

    @explained('sim.save_html("run.html")')
    def save_html(self, path: str | os.PathLike[str], **options: Any) -> None:
        """Save that player as one file, which works offline.

        This replaces the file.

        Raises:
            ValueError: The name has another ending than .html, or there is no run, as in the verdict of a history file.
            OSError: The file can't be written.
        """
        from webapp.player import images

        if Path(path).suffix.casefold() not in ("", *images.PAGE_SUFFIXES):
            raise ValueError(f'{path}: the name has to end in .html. For an image, write save("run.png").')
        page = self._page(self._required_log(), player_options(**options))
        Path(path).write_text(page, encoding="utf-8", newline="\n")

    @explained('sim.save("run.png")')
    def save(self, path: str | os.PathLike[str], **options: Any) -> None:
        """Save a .png, .svg, .gif, or .html file.

        An image shows the moment ``to_ms``, or else the verdict's, or else the last. A GIF leads up to it. Images need
        the extra ``images``, and Chrome, Edge, or Chromium. This replaces the file.

        Args:
            options: As for ``show``. An image is scaled to fit ``width`` and ``height``.

        Raises:
            ValueError: The name has another ending, or there is no run, as in the verdict of a history file.
            RuntimeError: Something has to be installed first. The message says how.
            OSError: The file can't be written.
        """
        from webapp.player import images

        suffix = Path(path).suffix.casefold()
        if suffix in images.PAGE_SUFFIXES:
            self.save_html(path, **options)
            return
        if suffix not in images.IMAGE_SUFFIXES:
            raise ValueError(f"{path}: {images.WRONG_SUFFIX}")
        playable = self._required_log().playable()
        try:
            warning = images.save_image(Path(path), playable, self._shown_verdict(), player_options(**options))
        except images.CannotDraw as error:
            raise RuntimeError(str(error)) from None
        if warning:
            warnings.warn(f"{warning} To choose a part, use from_ms and to_ms.", stacklevel=3)

    @explained()
    def link(self, site: str | None = None) -> str:
        """Return a link that contains the run, and opens it in the sandbox.

        Args:
            site: The address of a Quorumscope site. By default, it's that of ``quorumscope serve`` on this computer.

        Raises:
            ValueError: There is no run, or it's too long or too large for a link.
        """
        from webapp.runs.replay import link_to
        from webapp.settings import read_settings

        log = self._required_log()
        playable = log.playable()
        try:
            row = structs.replace(playable.row, scenario=text_of(log.scenario))
            return link_to(site or read_settings(os.environ).address, row, playable.entries)
        except Refused as refused:
            reason = "It's too long." if refused.code == "too_long" else explain(refused)
            raise ValueError(f"This run doesn't fit into a link. {reason} Use save_html(path) instead.") from None

    def _repr_html_(self) -> str:
        return self._output() if self._plays_as_result() else self._table()

    def _repr_mimebundle_(self, include: object = None, exclude: object = None) -> dict[str, str]:
        if self._plays_as_result():
            return self._formats()
        return {"text/html": self._table(), "text/markdown": as_markdown(*self._description())}

    def _plays_as_result(self) -> bool:
        """Return whether a cell that ends with this shows its run."""
        return True

    def _run_log(self) -> RunLog | None:
        raise NotImplementedError

    def _description(self) -> list[str | Table]:
        """Return what to show in place of the stage."""
        raise NotImplementedError

    def _description_for(self, options: PlayerOptions) -> list[str | Table]:
        """Describe the run up to ``to_ms``. As in the player, a verdict about a later moment stays secret."""
        log = self._run_log()
        if log is None or options.to_ms is None:
            return self._description()
        _, to_us = options.range_us(log.until_us)
        verdict = self._shown_verdict()
        if to_us == log.until_us or (verdict and verdict.at_us <= to_us):
            return self._description()
        return self._description_until(log, to_us)

    def _description_until(self, log: RunLog, until_us: Us) -> list[str | Table]:
        """Describe the beginning of a run."""
        raise NotImplementedError

    def _shown_verdict(self) -> ShownVerdict | None:
        return None

    def _required_log(self) -> RunLog:
        log = self._run_log()
        if log is None:
            raise ValueError(f"This {type(self).__name__} has no run that can be replayed. You can print it instead.")
        return log

    def _table(self) -> str:
        return as_html(*self._description())

    def _page(self, log: RunLog, options: PlayerOptions, *, is_small: bool = False) -> str:
        from webapp.player.files import standalone_page

        description = self._description_for(options)
        rows = [row for part in description for row in (part.rows if isinstance(part, Table) else [[part]])]
        verdict = self._shown_verdict()
        part = log.playable().record_with(verdict, options)
        return standalone_page(part, log.until_us, verdict, rows, options, is_small=is_small)

    def _formats(self, options: PlayerOptions | None = None) -> dict[str, str]:
        """Return a notebook's output by media type. Each converter picks one, so each has the verdict."""
        from webapp.player.images import notebook_still

        log = self._run_log()
        still = None
        if log and _is_in_notebook():
            still = notebook_still(log.playable(), self._shown_verdict(), options or DEFAULT_OPTIONS)
        formats = {"text/plain": repr(self), "text/html": self._output(options, still.small_url if still else "")}
        # Never both, because Quarto prefers Markdown to an image.
        if still:
            return formats | {"image/png": still.in_base64}
        return formats | {"text/markdown": as_markdown(*self._description_for(options or DEFAULT_OPTIONS))}

    def _output(self, options: PlayerOptions | None = None, still_url: str = "") -> str:
        """Return the HTML for a notebook. The iframe keeps it apart from the notebook and from other outputs.

        Without options, it's a cell's result. That opens at its verdict or its end, unless it's on a slide.
        """
        log = self._run_log()
        if log is None:
            return self._table()
        kind = "quorumscope-shown" if options else "quorumscope-result"
        options = options or DEFAULT_OPTIONS
        return _OUTPUT.format(
            kind=kind,
            sizing="" if options.height else "auto-height",
            width=options.width or "100%",
            height=options.height or _HEIGHT_DEFAULT,
            page=escape(self._page(log, options, is_small=True)),
            still=_STILL.format(url=still_url) if still_url else "",
            table=as_html(*self._description_for(options)),
        )

    def _open_in_browser(self, options: dict[str, Any]) -> bool:
        import tempfile
        import webbrowser

        if self._run_log() is None:
            return False
        # The browser may read it after Python has ended, so it stays.
        path = Path(tempfile.mkdtemp(prefix="quorumscope-"), "run.html")
        self.save_html(path, **options)
        return webbrowser.open(path.as_uri())
