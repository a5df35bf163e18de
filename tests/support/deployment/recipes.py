"""The docs' configuration files, adapted to the tests' ports, paths, and names."""

from collections.abc import Mapping

from tests.support import ROOT

RECIPES = ROOT / "docs" / "recipes"


def put(text: str, instead: Mapping[str, str]) -> str:
    """Replace parts of the text. Each of them must be there."""
    for original, replacement in instead.items():
        assert original in text, f"the recipe has no {original}"
        text = text.replace(original, replacement)
    return text


def settings(instead: Mapping[str, str]) -> dict[str, str]:
    """Return the variables in quorumscope.env."""
    lines = put((RECIPES / "quorumscope.env").read_text(), instead).splitlines()
    return dict(line.split("=", 1) for line in lines if line and not line.startswith("#"))
