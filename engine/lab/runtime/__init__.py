"""Run a learner's code, one event at a time, and judge what its clients see. The caller chooses the events."""
