"""The check of histories that people draw or paste, as a job."""

from typing import TYPE_CHECKING

from webapp.server.jobs import Emit, Job
from webapp.text_files import NotUtf8, decode

if TYPE_CHECKING:
    from webapp.histories.charts import CheckedText


class CheckHistories(Job, frozen=True):
    """Return a chart with a verdict for each history in a file. ``initial`` is a value as someone typed it."""

    content: bytes
    initial: str = ""

    def run(self, emit: Emit) -> CheckedText:
        # Only one page needs this, so the others don't wait for the import.
        from engine.checks.formats import parse_value
        from webapp.histories.charts import CheckedText, Unreadable, charts_of

        try:
            text = decode(self.content)
        except NotUtf8 as error:
            return CheckedText([], [Unreadable(error.line, "not_utf8", {"field": ""})])
        return CheckedText(*charts_of(text, parse_value(self.initial)))
