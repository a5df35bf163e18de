"""`make test-release`: the tests that need other people's software or much time, as named jobs."""
