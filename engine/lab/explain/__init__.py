"""Show a run to the learner: as a chart, on the stage, and with sentences that say where it went wrong."""
