"""``quorumscope build-site`` explains its failures, and overwrites only its own files."""

from pathlib import Path

import pytest

from webapp.static_site import CannotBuild, read_files
from webapp.static_site.build import INVENTORY, check_folder, save_site
from webapp.static_site.downloads import run_tool


def test_a_tool_that_fails_or_is_missing_is_explained(tmp_path: Path) -> None:
    with pytest.raises(CannotBuild, match=r"(?s)cannot bake:\n.*unknown command"):
        run_tool("bake", tmp_path, "pip", "cake")
    with pytest.raises(CannotBuild, match=r"pip install -r .*build-site\.txt"):
        run_tool("bake", tmp_path, "oven")


def test_a_build_replaces_only_the_previous_one(tmp_path: Path) -> None:
    site = tmp_path / "site"
    save_site(site, {"index.html": b"old", "old/page.js": b""})
    (site / "CNAME").touch()
    check_folder(site)
    save_site(site, {"index.html": b"new"})
    assert read_files(site) == {"CNAME": b"", "index.html": b"new", INVENTORY: b"index.html"}
    with pytest.raises(CannotBuild, match="isn't empty"):
        check_folder(tmp_path)
