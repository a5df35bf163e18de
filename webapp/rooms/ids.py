"""Create the IDs of rooms and classes."""

import secrets


def new_id(near: str = "") -> str:
    """Return an ID that no one can guess.

    It begins with the same character as ``near``, if that's given. If a site has several workers, this character
    decides which of them serves the room. An ID never begins with a dash, because a command line would take it for an
    option.
    """
    while (drawn := secrets.token_urlsafe(9)).startswith("-"):
        pass
    return near[:1] + drawn[1:] if near else drawn
