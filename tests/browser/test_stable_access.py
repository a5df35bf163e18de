"""Browsers that an older version has signed in are still signed in. Never change or regenerate the samples.

Each ``browsers.json`` has what that version left in real Chromium profiles. Version 2.0.0 set no cookies.
"""

import json
import time
from pathlib import Path
from typing import Any

import pytest
from playwright.sync_api import Browser, Page, StorageState, expect

from tests.support.browser.pages import agree, watch
from tests.support.stability import CONNECTED_TERM, MOODLE_TERM, TERM, upgrade

pytestmark = pytest.mark.browser

TITLE = "Distributed Systems"


@pytest.mark.parametrize(
    ("sample", "kept"),
    [
        pytest.param(TERM, {"localStorage"}, id="2.0.0", marks=pytest.mark.release("pages")),
        pytest.param(CONNECTED_TERM, {"localStorage", "cookies"}, id="3.0.0", marks=pytest.mark.release("pages")),
        pytest.param(CONNECTED_TERM, {"localStorage"}, id="3.0.0, only storage", marks=pytest.mark.release("pages")),
        pytest.param(CONNECTED_TERM, {"cookies"}, id="3.0.0, only cookies"),
        pytest.param(MOODLE_TERM, {"localStorage", "cookies"}, id="3.1.0"),
    ],
)
def test_everyone_is_still_signed_in(browser: Browser, tmp_path: Path, sample: Path, kept: set[str]) -> None:
    class_id = json.loads((sample / "site.json").read_bytes())["class"]
    saved = json.loads((sample / "browsers.json").read_bytes())
    age_s = time.time() - saved["saved_s"]
    with upgrade(sample, "database", tmp_path) as server:
        for person, profile in saved["profiles"].items():
            state = restored({part: profile[part] for part in kept}, server.address, age_s)
            # The first visit may store the access in a new way. That has to outlast the browser's session, too.
            for is_first in (True, False):
                # A cookie alone could have been planted.
                asks = is_first and kept == {"cookies"}
                with browser.new_context(storage_state=state, base_url=server.address) as context:
                    check_signed_in(context.new_page(), person, class_id, asks=asks)
                    state = without_session(context.storage_state())


def restored(profile: dict[str, Any], address: str, age_s: float) -> StorageState:
    """Return a profile for the site at this address. Its cookies have as much time left as when it was saved."""
    return {
        "cookies": [cookie | {"expires": cookie["expires"] + age_s} for cookie in profile.get("cookies", [])],
        "origins": [{"origin": address.rstrip("/"), "localStorage": profile.get("localStorage", [])}],
    }


def without_session(state: StorageState) -> StorageState:
    """Return what's left after closing the browser."""
    lasting = [cookie for cookie in state["cookies"] if cookie["expires"] > 0]
    return {"cookies": lasting, "origins": state["origins"]}


def check_signed_in(page: Page, person: str, class_id: str, *, asks: bool) -> None:
    watch(page)
    if person == "teacher":
        page.goto("teach")
        page.get_by_role("link", name=TITLE).click()
        if asks:
            agree(page)
        expect(page.locator(".student", has_text="Dev")).to_be_visible()
    elif person == "projector":
        page.goto(f"class/{class_id}/projector")
        expect(page.locator("#class-title")).to_have_text(TITLE)
    else:
        page.goto(f"class/{class_id}")
        if asks:
            agree(page)
        expect(page.locator("#working-as")).to_contain_text(person)
        expect(page.locator(".result", has_text="Solved").first).to_be_visible()
