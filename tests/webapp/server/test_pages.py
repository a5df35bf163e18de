"""The pages, the data for their scripts, and the size of a first visit."""

import html
import json
import re
import shutil
from collections.abc import Callable
from pathlib import Path
from typing import Any
from urllib.parse import urljoin
from urllib.request import Request, urlopen

import lxml.html
import msgspec
import pytest
from werkzeug.test import create_environ, run_wsgi_app

from engine import SCENARIOS
from engine.model.settings import Settings
from engine.protocols import OWN_DEFAULTS
from engine.scenarios import STARTS
from engine.simulation import Simulation
from tests.support import ROOT
from tests.support.classroom import new_class
from tests.support.clients import Client
from tests.support.http_client import boot, fetch
from tests.support.server import UNLIMITED, Server
from webapp.app import create_app
from webapp.bundles import CannotBundle, bundles_of
from webapp.i18n.languages import ENGLISH
from webapp.rooms.views import settings
from webapp.server.http.static_files import Assets, StaticCache
from webapp.settings import ServerSettings

FIRST_LOAD_BYTES_MAX = 200_000

Make = Callable[..., Client]

# The test sends hundreds of commands, to make the log too long for a link.
SETTINGS = UNLIMITED


def test_the_sandbox_gets_its_initial_data(server: Server) -> None:
    data = boot(fetch(server, "/sandbox").text)
    assert [data[name] for name in ("room", "scenario", "seed", "run")] == [None, "five-nodes", None, None]
    assert [scenario["name"] for scenario in data["scenarios"]] == [start.scenario.name for start in STARTS]
    assert [scenario["name"] for scenario in boot(fetch(server, "/run").text)["scenarios"]] == list(SCENARIOS)
    fields = {"name", "title", "claim", "text", "ends_us", "is_start", "relies_on", "view"}
    assert set(data["scenarios"][0]) == fields
    assert "LNKD-DISK" in next(setting["choices"] for setting in data["settings"] if setting["name"] == "latency")
    assert [setting["name"] for setting in data["settings"]] == [*Settings.__struct_fields__, *OWN_DEFAULTS]


def test_a_scenario_keeps_the_settings_that_its_texts_rely_on(server: Server) -> None:
    """Otherwise, the sandbox would drop its title, although the user hasn't changed anything."""
    for summary in boot(fetch(server, "/run").text)["scenarios"]:
        simulation = Simulation(SCENARIOS[summary["name"]], seed=0)
        simulation.run_until(summary["ends_us"])
        cluster = json.loads(msgspec.json.encode(simulation.get("cluster", "cluster")))
        assert cluster | summary["relies_on"] == cluster, summary["name"]


def navigation(server: Server, path: str) -> tuple[list[str], set[str]]:
    """Return the links to the site's pages in a page's header, and those marked as current."""
    page = lxml.html.fromstring(fetch(server, path).text)
    links = page.xpath("//header//*[@class='main-places']/a | //header//*[@class='more-places']/a")
    return [f"{link.text} {link.get('href')}" for link in links], {
        link.text for link in links if link.get("aria-current")
    }


@pytest.mark.slow
def test_all_pages_have_the_same_navigation_and_mark_their_place_in_it(server: Server, client: Make) -> None:
    usual, _ = navigation(server, "/")
    assert usual[:4] == ["Course /course", "Sandbox /sandbox", "Lab /lab", "Teach /teach"]
    assert {"Questions and terms /glossary", "Check a history /linearizability"} <= {*usual}
    for link in usual:
        name, _, path = link.rpartition(" ")
        assert navigation(server, path) == (usual, {name})
    class_id = new_class(server).id
    for current, paths in {
        "Course": ["/lessons/five-masters"],
        "Sandbox": ["/scenario/overlap", "/run", f"/r/{client().open()}"],
        "Teach": [f"/teach/{class_id}", f"/teach/{class_id}/chapter"],
        "": ["/", "/privacy", "/nonsense", f"/class/{class_id}"],
    }.items():
        for path in paths:
            assert navigation(server, path) == (usual, {current} - {""}), path
    live = (f"/teach/{class_id}/live", f"/class/{class_id}/live", f"/class/{class_id}/projector")
    for path in ("/embed", "/embed?speed=0", "/embed/lessons/five-masters", *live):
        assert navigation(server, path) == ([], set()), path


def test_each_page_starts_with_a_link_that_skips_its_header(server: Server) -> None:
    paths = [link.rpartition(" ")[2] for link in navigation(server, "/")[0]]
    for path in (*paths, "/", "/lessons/five-masters", "/privacy", "/nonsense", f"/class/{new_class(server).id}"):
        page = lxml.html.fromstring(fetch(server, path).text)
        first = page.xpath("//body//a")[0]
        assert first.text == "Skip to content", path
        assert page.xpath("//main/descendant-or-self::*[@id=$id]", id=first.get("href")[1:]), path


def test_every_setting_has_a_control_in_the_order_of_the_source() -> None:
    controls = {control.pop("name"): control for control in settings()}
    defaults = {name: control.pop("defaults") for name, control in controls.items()}
    assert (defaults["versions"], defaults["distance_us"]) == (["ask", "counter"], [0, 2500])
    usual = {"is_fixed": False, "needs": "", "in_panel": True}
    assert controls["w"] == usual | {"group": "quorums", "min": 1, "max": 50}
    assert controls["sloppy"] == usual | {"group": "requests", "switch": True}
    choices = ["counter", "ask", "clock", "vector"]
    assert controls["versions"] == usual | {"group": "conflicts", "is_fixed": True, "choices": choices}
    assert controls["gossip_every_us"] == usual | {"group": "repair", "min": 0, "max": 60_000_000}
    assert controls["strategy"]["choices"][:3] == ["client", "coordinator", "leader"]
    assert "WAN" in controls["latency"]["choices"]


def test_the_privacy_page_fits_the_settings(tmp_path: Path) -> None:
    def text(**settings: Any) -> str:
        app, site = create_app(ServerSettings(data_dir=tmp_path, **settings), async_mode="threading")
        shown = app.test_client().get("/privacy").text.partition("<main")[2]
        site.close()
        return shown

    notice = text(keep_rooms_days=180, keep_classes_days=400)
    assert "after 180 days without a visitor" in notice
    assert "after 400 days without activity" in notice
    assert "account" not in notice
    assert "in front of this one" not in notice
    notice = text(accounts="password", proxies=1, contact="office@school.example")
    assert "A class stays until a teacher" in notice
    assert "a hash of its password" in notice
    assert "in front of this one" in notice
    assert 'href="mailto:office@school.example"' in notice


def test_a_scenario_has_an_address(server: Server) -> None:
    data = boot(fetch(server, "/scenario/sleeping-node?seed=12").text)
    assert (data["room"], data["scenario"], data["seed"]) == (None, "sleeping-node", 12)


@pytest.mark.slow
def test_a_recording_has_an_address_but_cannot_be_joined(server: Server, client: Make) -> None:
    viewer = client()
    room = viewer.open()
    assert boot(fetch(server, f"/r/{room}").text)["room"] == room
    assert boot(fetch(server, f"/run/{room}").text)["run"] == room
    assert boot(fetch(server, "/run").text)["run"] == "packed"
    viewer.fill_log()
    run = viewer.ask("share", {})["run"]
    assert run
    assert boot(fetch(server, f"/r/{run}").text)["run"] == run


@pytest.mark.parametrize(
    "path", ["/nonsense", "/r/none", "/run/none", "/embed/none", "/scenario/none", "/static/1/no.js"]
)
def test_a_missing_page_shows_an_error_page(server: Server, path: str) -> None:
    answer = fetch(server, path)
    assert answer.status == 404
    assert "<main" in answer.text


def test_an_embedded_player_gets_its_parameters(server: Server, client: Make) -> None:
    room = client().open()
    query = "speed=0.01&from=2.5&to=40&loop=1&view=both"
    shown = {"speed": 0.01, "from": 2.5, "to": 40, "loop": True, "view": "both"}
    for path, names in {
        f"/embed/{room}": {"room": room, "scenario": None, "run": None},
        "/embed/scenario/overlap": {"room": None, "scenario": "overlap", "run": None},
        "/embed": {"room": None, "scenario": None, "run": "packed"},
    }.items():
        data = boot(fetch(server, f"{path}?{query}").text)
        assert {name: data[name] for name in names} == names
        assert {name: data["embed"][name] for name in shown} == shown
    usual = boot(fetch(server, "/embed").text)["embed"]
    assert [usual[name] for name in shown] == [0.001, 0, None, False, "stage"]
    assert "can only be watched" in fetch(server, f"/embed/{room}?controls=write").text


@pytest.mark.parametrize(
    ("path", "field"),
    [
        ("/embed?speed=0", "speed"),
        ("/embed?speed=1.5", "speed"),
        ("/embed?speed=nan", "speed"),
        ("/embed?from=-1", "from"),
        ("/embed?from=9&to=9", "to"),
        ("/embed?loop=yes", "loop"),
        ("/embed?view=%3Cscript%3E", "view"),
        ("/embed/scenario/overlap?seed=-1", "seed"),
        ("/embed?nonsense=1", "nonsense"),
        ("/scenario/overlap?seed=1.5", "seed"),
        ("/scenario/overlap?seed=9007199254740992", "seed"),
    ],
)
def test_an_invalid_address_is_explained_in_a_sentence(server: Server, path: str, field: str) -> None:
    answer = fetch(server, path)
    assert answer.status == 400
    (sentence,) = re.findall(r"<p>(This address .*?)</p>", answer.text)
    assert field in html.unescape(sentence)
    assert "<script>" not in answer.text


def first_words_in(server: Server, address: str) -> dict[str, str]:
    (path,) = re.findall(r'src="(/words/[^"]+)"', fetch(server, address).text)
    return json.loads(fetch(server, path).text.partition("=")[2].rstrip(";\n"))


def words_in(server: Server, address: str) -> dict[str, str]:
    later = re.search(r'data-later-words="([^"]+)"', fetch(server, address).text)
    return first_words_in(server, address) | (json.loads(fetch(server, later[1]).text) if later else {})


@pytest.mark.parametrize("address", ["/", "/sandbox"])
def test_a_first_visit_is_small_and_loads_all_modules_in_parallel(server: Server, address: str) -> None:
    page = fetch(server, address, accept="gzip")
    links = lxml.html.fromstring(page.text).xpath("//link/@href | //script/@src")
    requested = {link for link in links if link.startswith(("/static/", "/words/"))}
    total = len(page.body)
    for path in requested:
        answer = fetch(server, path, accept="gzip")
        assert answer.headers["cache-control"] == "public, max-age=31536000, immutable", path
        total += len(answer.body)
        if path.endswith(".js"):
            imported = re.findall(r'\b(?:from|import)"(\.[^"]+)"', answer.text)
            assert {urljoin(path, name) for name in imported} <= requested
    assert total <= FIRST_LOAD_BYTES_MAX, f"{total} bytes in {len(requested) + 1} answers"


def test_the_font_is_preloaded_and_all_its_files_are_served(server: Server) -> None:
    page = fetch(server, "/").text
    (sheet,) = re.findall(r'href="([^"]+/base.css)"', page)
    files = [urljoin(sheet, name) for name in re.findall(r'url\("(.+?woff2)"\)', fetch(server, sheet).text)]
    (preloaded,) = re.findall(r'rel="preload" href="([^"]+)"', page)
    assert preloaded in files
    assert {fetch(server, file).headers["content-type"] for file in files} == {"font/woff2"}


def test_a_page_has_the_words_of_its_lazy_parts_but_not_those_of_other_pages(server: Server) -> None:
    words = words_in(server, "/sandbox")
    assert {"staleness.stopped", "note.setting", "refused.frozen"} <= words.keys()
    assert not {"hand_in.late", "privacy.title", "essay.again", "challenges.holds", "question.so_far"} & words.keys()
    assert "refused.busy" in ENGLISH.words.keys() - words.keys()


def test_a_page_starts_without_the_words_of_its_lazy_parts(server: Server) -> None:
    words = first_words_in(server, "/sandbox")
    assert {code for code in ENGLISH.words if code.startswith(("note.", "caption."))} <= words.keys()
    assert "staleness.stopped" not in words
    assert not [code for code in words if code.startswith(("terminal.", "console.", "check.", "situation."))]
    assert first_words_in(server, "/") == words_in(server, "/")


def test_only_pages_that_may_show_the_console_get_its_words(server: Server) -> None:
    codes = {"terminal.run", "console.note.unknown"}
    for address in ("/", "/sandbox", "/lessons/five-masters"):
        assert not codes & words_in(server, address).keys(), address
    for address in ("/console", "/run", "/embed", "/lessons/say-it-in-cassandra"):
        assert codes <= words_in(server, address).keys(), address


def test_pages_have_the_words_of_all_sentences_that_the_server_picks(server: Server) -> None:
    python = "".join(file.read_text() for file in (ROOT / "webapp").rglob("*.py"))
    picked = set(re.findall(r'\bSentence\(\s*f?"(\w+)\.', python))
    assert "check" in picked
    about_runs = picked - {"challenges", "question"}
    pages = {
        "/sandbox": about_runs,
        "/lessons/five-masters": about_runs,
        "/challenges": about_runs | {"challenges"},
        "/course/scale/questions": {"question"},
        # The lab's own engine picks these.
        "/lab": {"check", "exercise"},
    }
    for page, topics in pages.items():
        needed = {code for code in ENGLISH.words if code.partition(".")[0] in topics}
        assert needed <= words_in(server, page).keys(), page


def test_versioned_files_are_cached_forever_and_others_are_not(server: Server) -> None:
    (path,) = re.findall(r'href="(/static/[^"]+/css/base.css)"', fetch(server, "/").text)
    cached = fetch(server, path)
    assert cached.headers["cache-control"] == "public, max-age=31536000, immutable"
    assert cached.headers["content-encoding"] == "br"
    assert fetch(server, path, accept="identity").content == cached.content
    other = fetch(server, re.sub("/static/[^/]+", "/static/older", path))
    assert other.headers["cache-control"] == "no-cache"
    assert other.content == cached.content


@pytest.mark.release("install")
def test_a_changed_file_is_bundled_again_and_gets_a_new_address(tmp_path: Path) -> None:
    static = shutil.copytree(ROOT / "static", tmp_path / "static")
    bundles = shutil.copytree(bundles_of(static), tmp_path / "bundles" / bundles_of(static).name).parent
    assets, page = Assets(static, bundles, refresh_every_s=0), "js/lessons/lesson_page.js"
    before = assets.version()
    with (static / "js/draw/stage.js").open("a") as file:
        file.write('console.info("new_topic.hello");')
    assert assets.version() != before
    assert "new_topic.hello" in assets.code_prefixes(page)
    assert [folder.name for folder in bundles.iterdir()] == [assets.version()]
    (static / "js/draw/stage.js").write_text("export class {")
    with pytest.raises(CannotBundle, match=r"js/draw/stage\.js:1"):
        assets.version()


class Answering:
    """The application behind the cache of static files. It counts the requests that reach it."""

    def __init__(self, cached: str) -> None:
        self.requested: list[str] = []
        self._cached = cached

    def __call__(self, environ: dict, start_response: Callable) -> list[bytes]:
        self.requested.append(environ["PATH_INFO"])
        start_response("200 OK", [("Cache-Control", self._cached), ("ETag", str(len(self.requested)))])
        return [environ["PATH_INFO"].encode(), b"!"]


def got(ready: StaticCache, path: str, **headers: str) -> tuple[bytes, str]:
    body, _, response_headers = run_wsgi_app(ready, create_environ(path, headers=headers))
    return b"".join(body), response_headers["ETag"]


def test_cached_files_are_served_whatever_the_spelling_of_the_path() -> None:
    behind = Answering("public, immutable")
    ready = StaticCache(behind, Assets(ROOT / "static"))
    path, other = "/static/v1/js/app.js", "/static/v1/js/./app.js"
    assert [got(ready, path) for _ in range(3)] == [(f"{path}!".encode(), "1")] * 3
    # Other spellings of the path and other encodings reach the application. Only the encodings are cached.
    assert [got(ready, other)[1] for _ in range(2)] == ["2", "3"]
    assert [got(ready, path, **{"Accept-Encoding": "br"})[1] for _ in range(2)] == ["4", "4"]
    assert got(ready, path, Range="bytes=0-1")[1] == "5"
    for number in range(20):
        got(ready, path, **{"Accept-Encoding": f"own-{number}"})
    assert set(ready._cached) == {"identity", "br"}
    # Changed content has a new address and replaces the old entry.
    assert got(ready, "/static/v2/js/app.js")[1] == got(ready, "/static/v2/js/app.js")[1]
    assert len(ready._cached) == 1


def test_uncacheable_responses_reach_the_application_each_time() -> None:
    behind = Answering("no-cache")
    ready = StaticCache(behind, Assets(ROOT / "static"))
    assert [got(ready, path)[1] for path in ("/static/v1/icon.svg", "/static/v1/icon.svg", "/", "/")] == list("1234")


def test_pages_are_compressed_and_tiny_files_are_not(server: Server) -> None:
    assert "content-encoding" not in fetch(server, "/staleness?r=99").headers
    assert fetch(server, "/").headers["content-encoding"] in ("br", "gzip")
    assert msgspec.json.decode(fetch(server, "/staleness?r=99").content)["error"]["field"] == "r"


def test_only_a_lesson_of_the_site_has_hints(server: Server) -> None:
    hints = fetch(server, "/hints/deletes.json")
    assert "puzzle" in hints.lines[0]
    assert (hints.headers["content-type"], hints.headers["cache-control"]) == ("application/json", "no-cache")
    assert hints.headers["etag"]
    assert fetch(server, "/hints/nothing.json").status == 404


def test_a_page_knows_if_localhost_is_forwarded_to_the_server(server: Server) -> None:
    assert "data-forwarded" not in fetch(server, "/teach").text
    with urlopen(Request(f"{server.address}teach", headers={"Host": "localhost:9"})) as through_tunnel:
        assert b"data-forwarded" in through_tunnel.read()
