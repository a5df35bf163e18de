"""The options of ``quorumscope serve``."""

import sys
from pathlib import Path

import pytest

from tests.support.http_client import fetch
from tests.support.server import Server
from tests.support.services import free_port

pytestmark = pytest.mark.slow


def test_options_win_over_the_environment_and_the_browser_gets_the_page(tmp_path: Path) -> None:
    # Like a browser that was started for this, it doesn't return. It ends with the server.
    browser = tmp_path / "browser.py"
    browser.write_text(
        "import os, sys, time, urllib.request\n"
        "server = os.getppid()\n"
        "print('opened', sys.argv[1], urllib.request.urlopen(sys.argv[1]).status, file=sys.stderr, flush=True)\n"
        "while os.getppid() == server: time.sleep(0.05)\n"
    )
    port = free_port()
    server = Server(tmp_path / "data", PORT="tcp://a-service", BROWSER=f'"{sys.executable}" "{browser}" %s')
    server.command = ["env", "HOST=no.such.host", sys.executable, "-m", "quorumscope", "serve"]
    server.command += ["--host", "127.0.0.1", "--port", str(port), "--open"]
    with server:
        assert server.address == f"http://127.0.0.1:{port}/"
        server.wait_for_log(f"opened {server.address} 200")
        assert fetch(server, "healthz").status == 200
        assert server.stop() == 0
