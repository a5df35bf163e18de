"""What serves the features: pages, sockets, jobs, limits, and monitoring. It knows none of the features.

``feature`` says what they can register. ``endpoints``, ``listeners``, ``locks``, ``memory``, ``policy``, ``requests``,
``limits.usage``, ``jobs``, and ``jobs.plugins`` also run in a browser.
"""

# The URL of Socket.IO, and those for monitoring, which has no rate limit and may not know the site's address.
SOCKETS = "/socket.io/"
MONITORING = ("/healthz", "/readyz", "/metrics")
# The URL for `quorumscope doctor`.
DOCTOR = "/doctor"

# The key in a request's WSGI environment for a function that returns True once the client has closed the connection.
HAS_LEFT = "quorumscope.has_left"
# The key for its ``tcp.TcpConnection``.
CONNECTION = "quorumscope.connection"
