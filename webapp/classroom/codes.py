"""Join codes: short, and easy to read from the back row or say out loud."""

import secrets

# No characters that look or sound alike (0 O, 1 I L, 5 S, 2 Z, 8 B), and no vowels, so codes don't spell words.
LETTERS = "CDFGHJKMNPQRTVWXY34679"
LENGTH = 6


def new_code() -> str:
    return "".join(secrets.choice(LETTERS) for _ in range(LENGTH))


def as_typed(text: str) -> str:
    """Return the code in capitals, without spaces and dashes."""
    return "".join(character for character in text.upper() if character.isalnum())
