"""Record the figures of the essay with the engine. ``make generate`` runs this."""
