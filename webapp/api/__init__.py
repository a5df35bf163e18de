"""Everything that a single learner's page can request, without a web framework.

``room_requests`` answers the events of a connection, and ``endpoints`` lists the HTTP endpoints. The server and the
browser's worker are adapters around these two.
"""
