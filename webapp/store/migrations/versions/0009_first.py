"""The tables of versions 2.0 and 3.0. Nothing upgrades to them, because earlier databases are refused."""

revision = "0009"
down_revision = None
