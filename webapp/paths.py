"""Folders and URLs that several modules need.

The folders for static files and templates are next to the package in a checkout, and inside it when installed.
"""

from pathlib import Path

_HERE = Path(__file__).parent
_ROOT = _HERE if (_HERE / "static").is_dir() else _HERE.parent

STATIC = _ROOT / "static"
TEMPLATES = _ROOT / "templates"

# The URL of Socket.IO, and those for monitoring, which has no rate limit and may not know the site's address.
SOCKETS = "/socket.io/"
MONITORING = ("/healthz", "/readyz", "/metrics")

# The URL for `quorumscope doctor`.
DOCTOR = "/doctor"

# The key in a request's WSGI environment for a function that returns True once the client has closed the connection.
HAS_LEFT = "quorumscope.has_left"
# The key for its ``webapp.server.memory.Buffer``.
BUFFER = "quorumscope.buffer"
