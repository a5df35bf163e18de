"""What serves the features: pages, sockets, jobs, limits, and monitoring. It knows none of the features."""
