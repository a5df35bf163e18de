"""A server whose files are replaced continues as far as it can, and says that it needs a restart."""

import re
import shutil
from pathlib import Path

import pytest
import requests
from click.testing import CliRunner

from tests.support.clients import Client
from tests.support.http_client import fetch
from tests.support.next_version import NextVersion
from tests.support.server import Server, until
from webapp.cli import main

pytestmark = pytest.mark.slow

CHROME_ACCEPTS = "text/html,application/xhtml+xml,*/*;q=0.8,application/signed-exchange;v=b3;q=0.7"


def doctor_asks_for_a_restart(server: Server) -> bool:
    output = CliRunner().invoke(main, ["doctor"], env=server.environment).output
    return "PROBLEM  The server's files have changed" in output


def version_of(page: str) -> str:
    (version,) = re.findall(r'<html[^>]* data-version="([^"]+)"', page)
    return version


def test_after_git_pull_and_after_pip(tmp_path: Path) -> None:
    """This is one story, because each copy of the checkout takes seconds."""
    copy = NextVersion(tmp_path / "copy").with_own_scripts(can_bundle=True)
    with Server(tmp_path / "data", **copy.settings) as server, Client(server) as visitor:
        version = version_of(fetch(server, "sandbox").text)
        visitor.open()
        copy.replace("webapp/app.py", "FEATURES = (", "FEATURES = (")
        assert not doctor_asks_for_a_restart(server)

        # Git writes new code, scripts, and templates.
        copy.replace("webapp/server/jobs/worker.py", "import sys\n", "import sys, a_new_dependency\n")
        copy.replace("static/js/connection.js", "CLOSED_MS = 1000", "CLOSED_MS = 1001")
        copy.replace("templates/server/error.html", "{{ text }}", "{{ a_new_function() }}")
        assert version_of(fetch(server, "sandbox").text) == version
        assert fetch(server, "nothing").status == 404
        assert visitor.command("write", client="A", key="x", value="plum")["accepted"]
        job = fetch(server, "staleness?n=3&r=1&w=1&trials=1000")
        assert (job.status, job.error["code"]) == (503, "restart_needed")
        assert doctor_asks_for_a_restart(server)

        # pip also deletes the old bundles.
        shutil.rmtree(copy.bundles)
        until(lambda: fetch(server, "sandbox").status == 503)
        page = requests.get(server.sandbox, headers={"Accept": CHROME_ACCEPTS})
        assert (page.status_code, page.headers["Refresh"]) == (503, "10")
        assert "<p>This site is being updated." in page.text
        assert fetch(server, "nothing").status == 404
        assert visitor.command("write", client="B", key="x", value="pear")["accepted"]
    assert server.errors.count("warning restart_needed") == 1
