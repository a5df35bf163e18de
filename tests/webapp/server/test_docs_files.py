"""The server's part of the documentation site. ``make check`` builds the site."""

import re
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest
from flask.testing import FlaskClient

from tests.support import ROOT
from webapp.app import create_app
from webapp.server.http import docs
from webapp.settings import ServerSettings


@pytest.fixture(scope="module")
def visitor(tmp_path_factory: pytest.TempPathFactory) -> Iterator[FlaskClient]:
    app, site = create_app(ServerSettings(data_dir=tmp_path_factory.mktemp("data")), "threading")
    with closing(site):
        yield app.test_client()


def test_a_page_gets_its_slash_below_a_path_and_may_run_only_its_own_scripts(visitor: FlaskClient) -> None:
    assert visitor.get("/docs/guides/lab", "http://localhost/course/").location == "/course/docs/guides/lab/"
    policy = visitor.get("/docs/guides/lab/").headers["Content-Security-Policy"]
    assert "script-src 'self' 'sha256-" in policy and "unsafe" not in policy


def test_the_files_of_the_recipes_open_in_the_browser(visitor: FlaskClient) -> None:
    for file in (ROOT / "docs" / "recipes").glob("[!.]*"):
        if file.suffix != ".md":
            response = visitor.get(f"/docs/recipes/{file.name}")
            assert (response.content_type, response.data) == ("text/plain; charset=utf-8", file.read_bytes())
    assert visitor.get("/docs/recipes/").mimetype == "text/html"


@pytest.mark.parametrize("path", ["nothing/", "guides/", "../../Makefile", "..", "%00", "x" * 5000, "index.html/"])
def test_there_are_no_other_files(visitor: FlaskClient, path: str) -> None:
    assert visitor.get(f"/docs/{path}").status_code == 404


def test_it_says_so_until_they_are_built(visitor: FlaskClient, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(docs, "DOCS", tmp_path)
    page = visitor.get("/docs/")
    assert page.status_code == 503 and "aren’t built yet" in page.text


def test_pages_and_messages_name_only_docs_that_exist(visitor: FlaskClient) -> None:
    files = [file for file in (ROOT / "webapp").rglob("*") if file.suffix in (".html", ".py", ".yaml")]
    files += (ROOT / "templates").rglob("*.*")
    link = re.compile(r"(?:docs_url\('|\s/docs/)(\w+/[\w-]+)")
    pages = {page for file in files for page in link.findall(file.read_text())}
    assert len(pages) > 5
    assert [page for page in pages if visitor.get(f"/docs/{page}/").status_code != 200] == []


def test_every_page_is_in_the_navigation() -> None:
    pages = {str(page.relative_to(ROOT / "docs")) for page in (ROOT / "docs").rglob("*.md")}
    assert pages == set(re.findall(r"^ +- .*?([\w/-]+\.md)$", (ROOT / "mkdocs.yml").read_text(), re.M))
