"""A log becomes a cluster: its commands, its scenario, the run, its replay, and its frames.

Nothing here has a store or a real clock. ``webapp.rooms`` adds both, and so makes a run live.
"""
