"""A server serves Python for browsers, once ``quorumscope build-runtime`` has built it."""

import os
import subprocess
from pathlib import Path

import pytest

from tests.support.browser.pages import Open
from tests.support.server import CONSOLE, StartServer

pytestmark = [pytest.mark.browser, pytest.mark.long]

_ASK_THE_ENGINE = """async (runtime) => {
  const { LocalEngine } = await import(new URL("../local/engine.js", document.querySelector("script[src]").src));
  const socket = new LocalEngine(runtime).socket();
  await new Promise((connected) => socket.on("connect", connected));
  return socket.timeout(30_000).emitWithAck("open", { scenario: "five-masters", seed: 7 });
}"""


def test_a_page_can_start_the_engine_from_its_server(tmp_path: Path, own_server: StartServer, open_page: Open) -> None:
    settings = {"QUORUMSCOPE_RUNTIME": str(tmp_path / "runtime")}
    subprocess.run([CONSOLE, "build-runtime"], env=os.environ | settings, check=True, stdout=subprocess.DEVNULL)
    [folder] = (tmp_path / "runtime").iterdir()
    server = own_server(**settings)
    joined = open_page(server.sandbox).evaluate(_ASK_THE_ENGINE, f"/python/{folder.name}/")
    assert (joined["scenario"], joined["seed"]) == ("five-masters", 7)
