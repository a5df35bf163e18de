"""What links to pages look like, and which pages search engines may list."""

import re
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import lxml.etree
import lxml.html
import pytest

from tests.support import previews
from webapp.app import create_app
from webapp.i18n.catalog import ENGLISH
from webapp.lessons.lesson import SHIPPED, Lesson, Library
from webapp.server.site import Site
from webapp.settings import ServerSettings
from webapp.static_site.build import render_pages, service_worker

ADDRESS = "https://school.example/quorumscope"


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Site]:
    own = tmp_path_factory.mktemp("lessons")
    for suffix in ("html", "yaml"):
        (own / f"22-mine.{suffix}").write_bytes((SHIPPED / f"skeleton.{suffix}").read_bytes())
    _, site = create_app(
        ServerSettings(data_dir=tmp_path_factory.mktemp("data"), site=ADDRESS, lessons=own), "threading"
    )
    with closing(site):
        yield site


def get(site: Site, url: str) -> Any:
    return site.app.test_client().get(url.removeprefix(ADDRESS), ADDRESS, buffered=True)


def tags(page: bytes) -> dict[str, str]:
    (head,) = lxml.html.fromstring(page).xpath("head")
    found = {tag.get("name") or tag.get("property"): tag.get("content") for tag in head.iter("meta")}
    return found | {tag.get("rel"): tag.get("href") for tag in head.iter("link")} | {"title": head.findtext("title")}


def listed(sitemap: bytes) -> list[str]:
    return [url.text for url in lxml.etree.fromstring(sitemap).iter("{*}loc")]


def is_english(site: Site, url: str) -> bool:
    language, *_ = site.app.extensions["languages"].split(url.removeprefix(f"{ADDRESS}/"))
    return language.code == ENGLISH.code


@pytest.mark.release("pictures")
def test_each_run_has_a_current_picture() -> None:
    stills = previews.previews()
    outdated = {name for name, still in stills.items() if not still.is_in(previews.PICTURES / name)}
    assert outdated | (previews.saved() - stills.keys()) == set(), "Run `make pictures`."


@pytest.mark.release("pictures")
def test_each_page_in_the_sitemap_has_its_own_preview(site: Site) -> None:
    assert f"Sitemap: {ADDRESS}/sitemap.xml" in get(site, "/robots.txt").text
    urls = listed(get(site, "/sitemap.xml").data)
    sample = [url for place, url in enumerate(urls) if is_english(site, url) or place % 20 == 0]
    pages = {url: tags(get(site, url).data) for url in sample}
    assert {f"{ADDRESS}/{path}" for path in ("", "sandbox", "glossary", "lab", "lessons/mine")} <= pages.keys()
    split = site.app.extensions["languages"].split
    for name in ("title", "description"):
        texts = {(split(url.removeprefix(f"{ADDRESS}/"))[0].code, page[name]) for url, page in pages.items()}
        assert len(texts) == len(pages)
    for url, page in pages.items():
        assert "robots" not in page
        assert page["canonical"] == page["og:url"] == url
        assert (page["og:title"], page["og:description"]) == (page["title"], page["description"])
        assert get(site, page["og:image"]).mimetype == "image/png"
    # Between releases, a picture may be missing, or outlast its page.
    pictured = {f"{ADDRESS}/{name.removesuffix('.png')}": name for name in previews.saved()}
    assert pictured.keys() & pages.keys()
    for url in pictured.keys() & pages.keys():
        assert pages[url]["og:image"].endswith(f"/pictures/{pictured[url]}")
    assert pages[f"{ADDRESS}/lessons/mine"]["og:image"].endswith("/pictures/essay.png")


@pytest.mark.parametrize(
    "path",
    [
        *("/run", "/scenario/overlap", "/embed", "/embed/lessons/five-masters", "/teach", "/join"),
        *("/challenges/none", "/course/none"),
    ],
)
def test_other_pages_stay_out_of_search_engines(site: Site, path: str) -> None:
    page = tags(get(site, path).data)
    assert page["robots"] == "noindex"
    assert "canonical" not in page


@pytest.mark.release("static-site")
def test_a_static_site_that_knows_its_address_has_full_urls(tmp_path: Path) -> None:
    _, site = create_app(ServerSettings(data_dir=tmp_path), "threading")
    with closing(site):
        files = render_pages(site, ENGLISH, "python/", ADDRESS)
    page = tags(files["challenges/slow_mail/index.html"])
    assert page["og:title"] == "Slow mail · Quorumscope"
    assert tags(files["r/index.html"])["robots"] == "noindex"
    assert page["canonical"] == f"{ADDRESS}/challenges/slow_mail/"
    assert re.fullmatch(rf"{ADDRESS}/static/\w+/pictures/challenges/slow_mail.png", page["og:image"])
    urls = [url for url in listed(files["sitemap.xml"]) if is_english(site, url)]
    assert set() < {f"{url.removeprefix(f'{ADDRESS}/')}index.html" for url in urls} <= files.keys()
    assert f"Sitemap: {ADDRESS}/sitemap.xml" in files["robots.txt"].decode()


def test_only_pictures_that_a_page_shows_are_stored_for_offline_use() -> None:
    files = {f"static/1/pictures/{name}.png": b"" for name in ("essay", "lessons/a", "challenges/b", "incidents/c")}
    script = service_worker(files, ("", ""), {})["service-worker.js"].decode()
    assert [name for name in files if name in script] == ["static/1/pictures/lessons/a.png"]


@pytest.mark.slow
def test_a_lesson_has_its_numbers_for_paper_without_being_run(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Lesson, "run", property(lambda _: pytest.fail("A run would block the server.")))
    for lesson in site[Library]:
        page = lxml.html.fromstring(get(site, f"/lessons/{lesson.slug}").data)
        numbers = page.xpath("//*[@data-number]/preceding-sibling::*[1]/@data-scripted")
        assert len(numbers) == len(lesson.prose.root.xpath(".//q-number | .//q-node[@of]"))
        has_lines = len(page.xpath("//@data-scripted")) > len(numbers)
        assert has_lines == lesson.scenario.has_console
        # The script makes no mistakes, and their answers aren't printed.
        assert "–" not in page.xpath("//*[@data-scripted][not(ancestor::*[@data-near])]/@data-scripted")
    # Classes get this text.
    assert "data-scripted" not in get(site, "/lessons/how-stale/prose").text
