"""Which settings the sandbox's panel offers, and where."""

import re

from engine.model.settings import SETTINGS, named
from engine.scenarios.starts import STARTS, in_sandbox
from tests.support import ROOT
from webapp.rooms.views import settings


def used_settings() -> set[str]:
    """Return the settings that a lesson or a guide names, or that a starting point changes."""
    files = [*ROOT.glob("webapp/content/lessons/*.yaml"), *ROOT.glob("docs/guides/*.md"), *ROOT.glob("docs/start/*.md")]
    text = "\n".join(file.read_text(encoding="utf-8") for file in files)
    in_texts = {name for name in SETTINGS if re.search(rf'\b{name}"?[:=]|`{name}`', text)}
    defaults = {setting["name"]: setting["defaults"][:1] for setting in settings()}
    starts = [named(in_sandbox(start.scenario).settings) for start in STARTS]
    return in_texts | {name for start in starts for name, value in start.items() if [value] != defaults[name]}


def test_the_panel_has_the_settings_that_a_lesson_a_starting_point_or_a_guide_uses() -> None:
    in_panel = {setting["name"] for setting in settings() if setting["in_panel"]}
    assert in_panel & SETTINGS.keys() == used_settings()
