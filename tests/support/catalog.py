"""What the catalog's sentences need."""

import ast
import re
from collections.abc import Iterable
from pathlib import Path

from webapp.i18n.catalog import ENGLISH


def facts(sentence: str) -> set[str]:
    return set(re.findall(r"\{(\w+)\}", sentence))


def note_facts() -> dict[str, set[str]]:
    """Return the facts that the sentences of each note need, by code. The page makes a ``reason`` from a ``code``."""
    needed: dict[str, set[str]] = {}
    for key, sentence in ENGLISH.words.items():
        if key.startswith("note."):
            needed.setdefault(key.split(".")[1], set()).update(facts(sentence.replace("{reason}", "{code}")))
    return needed


def write(folder: Path, tag: str, text: str) -> Path:
    path = folder / tag / "LC_MESSAGES" / "messages.po"
    path.parent.mkdir(parents=True)
    path.write_text(text, encoding="utf-8")
    return path


def refusal_codes(files: Iterable[Path]) -> set[str]:
    """Return the codes that these Python files pass to ``Refused``, directly or in a variable ``code``."""
    codes = set()
    for file in files:
        text = file.read_text()
        for node in ast.walk(ast.parse(text)) if "Refused(" in text else ():
            match node:
                case ast.Call(ast.Name("Refused"), [code, *_]) | ast.Assign([ast.Name("code")], code):
                    choices = (code.body, code.orelse) if isinstance(code, ast.IfExp) else (code,)
                    codes |= {str(choice.value) for choice in choices if isinstance(choice, ast.Constant)}
    return codes


def documented_refusals(command: type) -> set[str]:
    """Return the codes that a command's docstring lists."""
    _, _, codes = (command.__doc__ or "").partition("Refusals:")
    return set(re.findall(r"``(\w+)``", codes))
