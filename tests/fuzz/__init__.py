"""Search for new failures with new seeds: ``make fuzz``."""
