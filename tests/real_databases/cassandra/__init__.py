"""Apache Cassandra. To run it with new random stories: ``python -m tests.real_databases.cassandra``."""
