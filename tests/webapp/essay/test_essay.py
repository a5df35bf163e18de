"""The essay without a browser. tools/essay/figures.py asserts its claims, and test_tidy.py runs that."""

import json
import sqlite3
from contextlib import closing

import lxml.html

from tests.support import ROOT
from tests.support.http_client import fetch
from tests.support.server import UNLIMITED, Server
from webapp.i18n.catalog import ENGLISH

SETTINGS = UNLIMITED | {"QUORUMSCOPE_METRICS": "on"}

RECORDINGS = json.loads((ROOT / "static/essay/figures.json").read_bytes())
RECORDINGS["opening"] = json.loads((ROOT / "static/essay/opening.json").read_bytes())


def test_each_figure_has_a_recording_and_each_link_leads_somewhere(server: Server) -> None:
    page = lxml.html.fromstring(fetch(server, "/").text)
    assert sorted(page.xpath("//@data-figure")) == sorted([*RECORDINGS, "real", "running"])
    for link in page.xpath("//main//a/@href | //main//img/@src"):
        if link.startswith("#"):
            assert page.get_element_by_id(link[1:]) is not None
        elif link.startswith("/docs/"):
            assert (ROOT / "docs" / f"{link.removeprefix('/docs/').rstrip('/') or 'index'}.md").is_file(), link
        elif link.startswith("/"):
            assert fetch(server, link.partition("#")[0]).status == 200, link


def test_each_caption_and_button_in_the_catalog_is_in_some_clip() -> None:
    clips = [clip for recording in RECORDINGS.values() for clip in recording["clips"]]
    used = {f"essay.{step['say']}.detail" for clip in clips for step in clip["steps"]}
    used |= {f"essay.button.{button['label']}" for clip in clips for button in clip["buttons"]}
    without_clips = ("essay.real.", "essay.running.")
    codes = {code for code in ENGLISH.words if code.startswith("essay.") and not code.startswith(without_clips)}
    assert used == {code for code in codes if code.endswith(".detail") or ".button." in code}


def test_readers_leave_nothing_on_the_server(server: Server) -> None:
    page = lxml.html.fromstring(fetch(server, "/").text)
    for path in ("/", *page.xpath("//script/@src | //@data-figures")):
        answer = fetch(server, path)
        assert answer.status == 200 and "set-cookie" not in answer.headers
    assert "quorumscope_rooms_loaded 0.0" in fetch(server, "/metrics").text
    with closing(sqlite3.connect(server.data_dir / "rooms.sqlite3")) as database:
        assert database.execute("SELECT count(*) FROM rooms").fetchone() == (0,)
