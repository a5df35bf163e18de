"""Protocols that learners write with ``async`` and ``await``, a search for a run that breaks one, and its explanation.

Start reading at ``findings.investigate``. It uses ``runtime``, ``search``, and ``explain``, in that order.

This package runs the code of learners and of exercises, so no server may import it.
"""
