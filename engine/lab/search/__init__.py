"""Find an order of events in which a learner's protocol fails, and make that run short."""
