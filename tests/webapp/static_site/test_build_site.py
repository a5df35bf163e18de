"""``quorumscope build-site`` trusts no download, and overwrites only its own files."""

import hashlib
from pathlib import Path

import pytest

from webapp.static_site import CannotBuild, read_files
from webapp.static_site.build import INVENTORY, check_folder, save_site
from webapp.static_site.downloads import cached


def test_a_download_is_checked_and_cached(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))

    def get(script: str) -> Path:
        return cached("cake", hashlib.sha256(b"plum").hexdigest(), "-c", script)

    with pytest.raises(CannotBuild, match="SHA-256"):
        get("open('cake', 'w').write('pear')")
    assert get("open('cake', 'w').write('plum')").read_text() == "plum"
    get("exit('offline')").write_text("damaged")
    with pytest.raises(CannotBuild, match="cannot download cake:\noffline"):
        get("exit('offline')")


def test_a_build_replaces_only_the_previous_one(tmp_path: Path) -> None:
    site = tmp_path / "site"
    save_site(site, {"index.html": b"old", "old/page.js": b""})
    (site / "CNAME").touch()
    check_folder(site)
    save_site(site, {"index.html": b"new"})
    assert read_files(site) == {"CNAME": b"", "index.html": b"new", INVENTORY: b"index.html"}
    with pytest.raises(CannotBuild, match="isn't empty"):
        check_folder(tmp_path)
