"""The type of a command or event in JSON is the name of its class."""

import re


def snake_case(name: str) -> str:
    """Turn ``HideQuestion`` into ``hide_question``."""
    return re.sub(r"(?<!^)(?=[A-Z])", "_", name).lower()
