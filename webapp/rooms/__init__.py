"""A run that's live, and streamed to its viewers.

A click arrives in ``sockets``, ``requests`` answers it, and ``registry`` adds it to its ``room``'s log. Then ``clock``
advances the room, and ``broadcast`` sends each frame.
"""
