"""Run embedded clusters as a reader would."""

from typing import Any

from lxml import html

from engine import Scripted
from engine.model.commands import Command
from webapp.paths import TEMPLATES
from webapp.player.embed import EmbedRequest, Window
from webapp.player.jobs import StreamEmbed


class EmbeddedRun:
    """An embedded cluster at the end of its run."""

    def __init__(self, options: dict[str, str], *moves: Scripted, window: Window | None = None) -> None:
        self.options, self.moves = options, moves
        lines: list[dict[str, Any]] = []
        self.ending = StreamEmbed(EmbedRequest(options, moves, window)).run(lines.append)
        self.changes = [change for line in lines for change in line.changes]
        self.compared = [change for line in lines for change in line.comparison or ()]

    def then(self, *commands: Command, wait_us: int = 1) -> EmbeddedRun:
        """Run each command when the player has stopped."""
        embedded = self
        for command in commands:
            embedded = EmbeddedRun(self.options, *embedded.moves, Scripted(embedded.ending.at_us + wait_us, command))
        return embedded

    def all(self, kind: str) -> dict[str, Any]:
        return {change.id: change.fields for change in self.changes if change.kind == kind and change.fields}

    def operations(self, kind: str) -> list[Any]:
        return [operation for operation in self.all("operation").values() if operation.type == kind]

    @property
    def is_done(self) -> bool:
        return self.all("goal")["task"].done_us is not None


def template(name: str) -> html.HtmlElement:
    return html.fromstring((TEMPLATES / name).read_text())
