"""Read a procedure from a printed assessment, as an operator would. This imports nothing from the product."""

import re
from typing import NamedTuple


class PrintedStep(NamedTuple):
    text: str
    commands: list[str]

    @property
    def addresses(self) -> list[str]:
        return re.findall(r"\d+\.\d+\.\d+\.\d+", self.text)

    @property
    def levels(self) -> dict[str, str]:
        """The level that it tells clients to use, as an argument of ``assess``."""
        match = re.fullmatch(r"In every client .* level of (read|write)s to (\w+)\.", self.text)
        return {f"{match[1]}_level": match[2]} if match else {}


class PrintedProcedure:
    def __init__(self, assessment: object, number: int | None) -> None:
        assert number, assessment
        self.text = str(assessment).split(f"\nProcedure {number}: ")[1].split("\n\n")[0]
        self.title, *blocks = re.split(r"\n  (?=\S)", self.text)
        parts = {heading: lines for heading, *lines in (re.split(r"\n +", block) for block in blocks)}
        self.better = parts["What gets better"]
        self.worse = parts.get("What gets worse", [])
        self.steps: list[PrintedStep] = []
        for line in parts["Steps"]:
            if match := re.fullmatch(r"\d+\. (.*)", line):
                self.steps.append(PrintedStep(match[1], []))
            else:
                self.steps[-1].commands.append(line)

    @property
    def commands(self) -> list[str]:
        return [command for step in self.steps for command in step.commands]

    @property
    def admits_stale_reads(self) -> bool:
        return "can still miss earlier writes" in self.text
