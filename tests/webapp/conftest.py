from tests.support.fixtures import client, server, site

__all__ = ["client", "server", "site"]
