"""The check of histories that people draw or paste, as a job."""

from typing import TYPE_CHECKING

from webapp.server.jobs import Emit, Job

if TYPE_CHECKING:
    from webapp.histories.charts import CheckedText


class CheckHistories(Job, frozen=True):
    """Return a chart with a verdict for each history in a text. ``initial`` is a value as someone typed it."""

    text: str
    initial: str = ""

    def run(self, emit: Emit) -> CheckedText:
        # Only one page needs this, so the others don't wait for the import.
        from engine.checks.formats import parse_value
        from webapp.histories.charts import CheckedText, charts_of

        return CheckedText(*charts_of(self.text, parse_value(self.initial)))
