"""The choices of a question in a teacher's own words, whether it's prepared in a chapter or typed in class. Pure."""

from typing import Annotated, TypeAlias

from msgspec import Meta

from engine.model.outcomes import Refused
from webapp.i18n.text_validation import line

CHOICE_MAX = 80
CHOICES_MAX = 6

# For a question whose choices are somewhere else, such as on a slide.
LETTERS = ("A", "B", "C", "D")

_Choice: TypeAlias = Annotated[str, Meta(max_length=4 * CHOICE_MAX)]
Choices: TypeAlias = Annotated[tuple[_Choice, ...], Meta(max_length=CHOICES_MAX)]


def checked_choices(given: Choices, right: int | None) -> Choices:
    """Return the choices with clean texts. Without any, ``right`` is one of the letters. Raises Refused."""
    choices = tuple(line(choice, "choices", CHOICE_MAX) for choice in given)
    if len(choices) == 1 or len(set(choices)) < len(choices):
        raise Refused("bad_choices", "choices")
    if right is not None and not 0 <= right < len(choices or LETTERS):
        raise Refused("unknown_choice", "right")
    return choices
