"""Sites with accounts: the real application and a real database, without a listening socket."""

from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import pytest
from flask import Flask

from tests.support.accounts import MakeSite
from webapp.app import create_app
from webapp.settings import ServerSettings


@pytest.fixture(scope="module")
def make_site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[MakeSite]:
    """Create a site with these settings, by default in a new folder."""
    with ExitStack() as made:

        def make(folder: Path | None = None, **settings: Any) -> Flask:
            merged = {"accounts": "password", "sign_up": "open"} | settings
            app, running = create_app(
                ServerSettings(data_dir=folder or tmp_path_factory.mktemp("data"), **merged), "threading"
            )
            made.callback(running.close)
            return app

        yield make


@pytest.fixture(scope="module")
def site(make_site: MakeSite) -> Flask:
    """A site where anyone can sign up with a password."""
    return make_site()
