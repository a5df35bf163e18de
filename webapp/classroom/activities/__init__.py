"""Activities that a class plays in groups: Be the node, Break it, and Design it (docs/decisions/0037)."""
