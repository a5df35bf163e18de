"""Help with a name that isn't one of the choices, in Python and on the command line."""

from collections.abc import Iterable
from difflib import get_close_matches

# More choices than this don't fit into an error, so they're only listed if there's nothing to suggest.
_CHOICES_LISTED = 12
_SIMILARITY_MIN = 0.7


def nearest(name: object, choices: Iterable[str]) -> str | None:
    """Return the choice that was probably meant, or None. Case, hyphens, and underscores don't count."""
    by_words = {_words(choice): choice for choice in choices}
    words = _words(str(name))
    # A name may lack its unit, as timeout does, or have another word, as get_rows does.
    related = [other for other in by_words if _contains(other, words) or _contains(words, other)]
    matches = get_close_matches(words, related, 1, 0) or get_close_matches(words, by_words, 1, _SIMILARITY_MIN)
    return by_words[matches[0]] if matches else None


def suggestion(name: object, choices: Iterable[str]) -> str:
    """Return sentences such as "Did you mean async? Choose from off, async, blocking."."""
    choices = list(choices)
    listed = f"Choose from {', '.join(choices)}."
    intended = nearest(name, choices)
    if intended is None:
        return listed
    question = f"Did you mean {intended}?"
    return f"{question} {listed}" if 1 < len(choices) <= _CHOICES_LISTED else question


def _words(name: str) -> str:
    return name.casefold().replace("-", " ").replace("_", " ").strip()


def _contains(words: str, part: str) -> bool:
    return f" {part} " in f" {words} "
