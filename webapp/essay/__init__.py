"""The essay, which is the home page."""
