"""Inspect and damage the snapshots of Python's memory that a browser has stored."""

from playwright.sync_api import Page

from tests.support.browser.webkit import WebKit

# It calls a function with the store of snapshots, and returns the result of that request.
_WITH_SNAPSHOTS = """(use) => new Promise((done) => {
  indexedDB.open("quorumscope.snapshot").onsuccess = ({ target: { result: database } }) => {
    const request = use(database.transaction("snapshots", "readwrite").objectStore("snapshots"));
    request.transaction.oncomplete = () => done(request.result);
  };
})"""
# Unlike a start from the snapshot, one from scratch stores a new one, without this mark.
MARK_SNAPSHOT = "stored.isMarked = true"


def change_snapshot(page: Page | WebKit, statement: str) -> None:
    """Run a statement on the first snapshot's record, which is called ``stored``."""
    page.evaluate(f"""({_WITH_SNAPSHOTS})((store) => Object.assign(store.openCursor(), {{
      onsuccess({{ target: {{ result: cursor }} }}) {{
        const stored = cursor.value;
        {statement};
        cursor.update(stored);
      }},
    }})).then(() => null)""")


def snapshot_marks(page: Page | WebKit) -> list[bool]:
    """Return, for each stored snapshot, whether it has been marked."""
    return page.evaluate(
        f"({_WITH_SNAPSHOTS})((store) => store.getAll()).then((all) => all.map((one) => !!one.isMarked))"
    )


def leave_no_room(page: Page) -> None:
    """Make the site's storage too small for a snapshot."""
    devtools = page.context.new_cdp_session(page)
    devtools.send("Storage.overrideQuotaForOrigin", {"origin": page.evaluate("origin"), "quotaSize": 1_000_000})


def block_snapshots(page: Page) -> None:
    """Keep the database busy for as long as this page is open."""
    page.evaluate(f"""void ({_WITH_SNAPSHOTS})(function keepBusy(store) {{
      return Object.assign(store.count(), {{ onsuccess: () => keepBusy(store) }});
    }})""")
