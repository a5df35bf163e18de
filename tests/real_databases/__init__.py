"""The same stories in the engine and on real databases. See docs/ideas/real-databases.md."""
