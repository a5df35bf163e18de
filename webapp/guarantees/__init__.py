"""The guarantees card, and its "Show me": the search for a run that breaks a guarantee, and the fix."""
