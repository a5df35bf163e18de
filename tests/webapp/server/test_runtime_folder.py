"""What a server tells the lab about Python for browsers."""

import os
from contextlib import closing
from pathlib import Path

from webapp.app import create_app
from webapp.server.runtime_folder import BUILDING, runtime_folder
from webapp.settings import ServerSettings


def test_a_running_server_notices_how_far_the_build_is(tmp_path: Path) -> None:
    settings = ServerSettings(data_dir=tmp_path)
    app, site = create_app(settings, "threading")
    folder = runtime_folder(settings)

    def state() -> str:
        answer = app.test_client().get("/python", "http://localhost/below").get_json()
        assert answer["folder"] == f"/below/python/{folder.name}/"
        return str(answer["state"])

    with closing(site):
        assert state() == "missing"
        (tmp_path / "runtime").mkdir()
        folder.with_name(BUILDING).touch()
        assert state() == "preparing"
        # A build that was killed leaves its file behind.
        os.utime(folder.with_name(BUILDING), (0, 0))
        assert state() == "missing"
        folder.mkdir()
        assert state() == "ready"
