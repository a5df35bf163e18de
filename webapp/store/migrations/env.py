"""Alembic runs this file for ``schema.upgrade``, whose transaction includes all migrations."""

from alembic import context

context.configure(connection=context.config.attributes["connection"])
context.run_migrations()
