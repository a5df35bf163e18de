"""A site without a server, below a path and with a strict policy. The job ``static-pages`` runs more tests on it."""

import json
import os
import re
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path

import msgspec
import pytest
from playwright.sync_api import Browser, Page, expect

from engine import ENGINE_VERSION, SCENARIOS
from engine.worksheets.worksheet import GENERATORS, generate, solution, work
from tests.support import ROOT, pseudo
from tests.support.browser.axe import check_accessible
from tests.support.browser.course_page import TEXT, course_page, scroll_to
from tests.support.browser.docs import search_and_play
from tests.support.browser.gestures import Mouse
from tests.support.browser.hostile import Victim
from tests.support.browser.learner import Learner, undo
from tests.support.browser.pages import (
    DESKTOP,
    Open,
    address_of,
    drawn,
    laid_out,
    live,
    shown_text,
    watch,
)
from tests.support.browser.sandbox import act, card, open_dialog, take
from tests.support.browser.snapshots import (
    MARK_SNAPSHOT,
    change_snapshot,
    snapshot_marks,
)
from tests.support.browser.virtual_time import run_until_quiet
from tests.support.browser.webkit import WebKit
from tests.support.browser.worksheets import solve
from tests.support.server import CONSOLE
from tests.support.static_host import StaticHost, gzipped, save_for_offline
from webapp.content.worksheets import WORKSHEETS
from webapp.lessons.lesson import built_in
from webapp.runs.replay import replay
from webapp.runs.scenarios import text_of
from webapp.static_site import build, read_files
from webapp.static_site.build import POLICY
from webapp.store.log_store import RoomRow

pytestmark = pytest.mark.browser

FIRST_CLICK_BYTES_MAX = 6_000_000
# Then each page starts its own Python, as in Safari.
NO_SHARED_WORKER = "delete window.SharedWorker"
STORED_ROOMS = """() => new Promise((done) => {
  indexedDB.open("quorumscope").onsuccess = ({ target: { result: database } }) => {
    database.transaction("rooms").objectStore("rooms").getAllKeys().onsuccess = ({ target }) => done(target.result);
  };
})"""
STORED_LOGS = STORED_ROOMS.replace("getAllKeys", "getAll").replace("target.result", "JSON.stringify(target.result)")
# Keep the worker busy with the database, so that the page is surely left during a transaction.
KEEP_SAVING = """addEventListener("click", () => {
  window.isFromCache = true;
  for (let count = 0; count < 2000; count++) quorumscope.connection.call("digest", {});
})"""
# A transaction lasts as long as it has requests.
HOLD_LOCK = """new Promise((done) => {
  indexedDB.open("quorumscope").onsuccess = ({ target: { result: database } }) => {
    const store = database.transaction("rooms", "readwrite").objectStore("rooms");
    const hold = () => window.isReleased || (store.count().onsuccess = () => done(hold()));
    hold();
  };
})"""
LONG_SEARCH = {"space": {"nodes": 7, "settings": {"read_repair": "blocking"}}}


@pytest.fixture(scope="module")
def folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A site in English and the test language."""
    folder, translations = tmp_path_factory.mktemp("site"), tmp_path_factory.mktemp("translations")
    pseudo.write_translation(translations)
    settings = os.environ | {"QUORUMSCOPE_TRANSLATIONS": str(translations)}
    subprocess.run([CONSOLE, "build-site", folder], env=settings, check=True)
    return folder


@pytest.fixture
def host(folder: Path) -> Iterator[StaticHost]:
    """A host from which pages load only what they need."""
    with StaticHost(folder, missing=("service-worker.js",)) as host:
        yield host


def loaded(page: Page) -> None:
    page.wait_for_function("window.quorumscopeEngine")


def open_tab(page: Page, address: str) -> Page:
    tab = page.context.new_page()
    watch(tab)
    tab.goto(address)
    live(tab)
    return tab


def write(page: Page, value: str, operation: str) -> None:
    act(page, "A", "write", value)
    run_until_quiet(page)
    expect(card(page, operation)).to_have_attribute("data-outcome", "ok")


def downloads_of_python(host: StaticHost) -> list[str]:
    return [file.name for file in host.sent if file.parent.parent.name == "python"]


def fetch_lines(page: Page, path: str, body: str | None = None) -> list[dict]:
    request = {} if body is None else {"method": "POST", "body": body}
    text = page.evaluate("async (call) => (await quorumscopeEngine.fetch(...call)).text()", [path, request])
    return [json.loads(line) for line in text.splitlines()]


@pytest.mark.release("static-site")
def test_worksheets_need_no_server(host: StaticHost, open_page: Open) -> None:
    page = open_page(f"{host.address}lessons/new-old-inversion/#!puzzle", ready=loaded)
    solve(page, Mouse(page), WORKSHEETS["history-by-hand"])
    expect(page.locator("#lesson-solved")).to_have_text("You solved it")
    for kind in GENERATORS:
        taps = solution(generate(kind, 5))
        (view,) = fetch_lines(page, f"worksheet?name={kind}&seed=5&taps={taps}")
        assert view == json.loads(msgspec.json.encode(work(generate(kind, 5), taps)))


@pytest.mark.release("static-site")
def test_the_folder_has_what_its_pages_link_to_and_nothing_that_needs_a_server(folder: Path) -> None:
    pages = list(folder.rglob("index.html"))
    assert len(pages) > 200
    links = {os.path.normpath(f"{page.parent}/{link}") for page in pages for link in _links(page)}
    assert [link for link in links if not Path(link).exists()] == []
    assert not {"join", "teach", "account", "classes"} & {path.name for path in folder.iterdir()}
    licenses = (folder / "LICENSES.txt").read_text()
    assert all(name in licenses for name in ("The Quorumscope authors", "Pyodide", "msgspec", "lit-html", "Inter"))
    assert POLICY in " ".join((ROOT / "docs" / "guides" / "static-site.md").read_text().split())


def _links(page: Path) -> list[str]:
    # The docs link to a server on the reader's own computer, and have examples of HTML.
    return re.findall(r'<\w[^<>]* (?:href|src)="(?!https:|http://127\.0\.0\.1:)([^"?#]+)', page.read_text())


@pytest.mark.release("static-site")
def test_all_scenarios_and_lessons_have_the_digests_of_cpython(host: StaticHost, open_page: Open) -> None:
    page = open_page(f"{host.address}glossary/", ready=loaded)
    page.evaluate("quorumscopeEngine.prepareSnapshot()")
    change_snapshot(page, MARK_SNAPSHOT)
    last_line = "async (path) => (await (await quorumscopeEngine.fetch(path)).text()).trim().split('\\n').at(-1)"
    for name, scenario in SCENARIOS.items():
        run = replay(RoomRow(name, ENGINE_VERSION, name, 1, scenario.ends_us), [])
        assert json.loads(page.evaluate(last_line, f"scenarios/{name}/history"))["digest"] == run.digest(), name
    # Open a step as the page does. Then run all of its script in a copy, instead of waiting for the clock.
    play = """async ([slug, step, clock_us]) => {
      const socket = (window.socket ??= quorumscopeEngine.socket());
      await quorumscopeEngine.start().ready;
      const { room } = await socket.emitWithAck("lesson", { slug, step, show: true });
      const log = await (await quorumscopeEngine.fetch(`r/${room}/log.jsonl`)).text();
      const row = { ...JSON.parse(log.split("\\n")[0]), id: `${room}-end`, clock_us };
      const entries = [{ seq: 1, at_us: 0, actor: "test", command: '{"type":"pause"}' }];
      await quorumscopeEngine.restore({ row, entries });
      await socket.emitWithAck("join", { room: row.id });
      return (await socket.emitWithAck("digest", {})).digest;
    }"""
    for lesson in built_in():
        # The story's last step includes all earlier ones. The puzzle has its own cluster.
        for step in lesson.experiment.steps[-2:]:
            start = lesson.opening(step.id, show=True)
            row = RoomRow("lesson", ENGINE_VERSION, text_of(start.scenario), start.seed, start.scenario.ends_us)
            assert page.evaluate(play, [lesson.slug, step.id, row.clock_us]) == replay(row, []).digest(), lesson.slug
    assert snapshot_marks(page) == [True], "one that fails is replaced"


@pytest.mark.release("static-site")
def test_a_damaged_snapshot_is_replaced_and_python_starts_without_it(host: StaticHost, open_page: Open) -> None:
    page = open_page(f"{host.address}glossary/", ready=loaded)
    page.context.add_init_script(NO_SHARED_WORKER)
    page.evaluate("quorumscopeEngine.prepareSnapshot()")
    rooms = {address_of(open_tab(page, host.sandbox)) for _ in range(2)}
    assert len(rooms) == 2, "a snapshot doesn't repeat random IDs"
    change_snapshot(page, f"{MARK_SNAPSHOT}; stored.memory[5_000_000] ^= 1")
    tab = page.context.new_page()
    tab.goto(host.sandbox)
    live(tab)
    write(tab, "apple", "op1")
    assert snapshot_marks(page) == [False]


@pytest.mark.release("webkit")
def test_webkit_starts_a_lesson_from_the_snapshot(host: StaticHost, webkit: WebKit) -> None:
    webkit.open(f"{host.address}glossary/", DESKTOP)
    webkit.wait("window.quorumscopeEngine?.prepareSnapshot().then(() => true)")
    change_snapshot(webkit, MARK_SNAPSHOT)
    webkit.open(f"{host.address}lessons/one-leader/", DESKTOP)
    webkit.press("#lesson-next")
    webkit.wait("quorumscope.joined")
    assert snapshot_marks(webkit) == [True]


@pytest.mark.release("static-site")
def test_a_lesson_shows_the_progress_keeps_a_press_and_the_next_one_reuses_its_start(
    host: StaticHost, open_page: Open
) -> None:
    page = open_page(f"{host.address}glossary/", ready=loaded)
    page.set_viewport_size({"width": 390, "height": 664})
    host.held = ("9-pyodide.wasm",)
    page.goto(f"{host.address}lessons/one-leader/")
    status = page.locator(".loading-status p")
    expect(status).to_have_text(re.compile(r"Loading Python… [6-9]\d%"))
    expect(status).to_be_in_viewport(ratio=1)
    page.click("#lesson-next")
    expect(page.locator("[data-next-move]")).to_be_visible()
    stage = page.locator("#stages").bounding_box()
    page.locator("[data-next-move]").first.click()
    expect(page.locator("#lesson-do")).not_to_contain_text("Watch the cluster")
    expect(shown_text(page, "Watch the cluster").filter(visible=True)).to_have_count(0)

    host.held = ()
    expect(status).to_have_count(0, timeout=60_000)
    assert page.locator("#stages").bounding_box() == stage
    expect(page.locator("g.client[data-outcome=ok]")).to_have_count(1, timeout=60_000)

    change_snapshot(page, MARK_SNAPSHOT)
    page.context.new_cdp_session(page).send("Network.clearBrowserCache")
    host.sent.clear()
    page.goto(f"{host.address}lessons/five-masters/")
    page.evaluate("quorumscopeEngine.start().ready")
    assert downloads_of_python(host) == [], "Python is still running"

    page.add_init_script(NO_SHARED_WORKER)
    page.reload()
    page.evaluate("quorumscopeEngine.start().ready")
    assert (len(page.workers), snapshot_marks(page)) == (1, [True])


@pytest.mark.release("static-site")
def test_a_visit_is_small_and_everything_works_offline_once_you_ask(folder: Path, open_page: Open) -> None:
    with StaticHost(folder, missing=("service-worker.js",)) as host:
        page = open_page(host.sandbox)
        write(page, "apple", "op1")
        size = sum(len(gzipped(file)) for file in host.sent)
        print(f"Before the first click: {size:,} bytes, gzipped")
        assert size <= FIRST_CLICK_BYTES_MAX
        room, host.missing = address_of(page), ()
        page.get_by_role("link", name="Course").click()
        page.wait_for_selector("body:has(#sandboxes a) #offline:not([hidden])", state="attached")
        page.wait_for_load_state()
        laid_out(page)
        assert page.evaluate("navigator.serviceWorker.getRegistrations()") == []
        assert "service-worker.js" not in [file.name for file in host.sent], "no one has asked for it"
        save_for_offline(page)
    page.context.new_cdp_session(page).send("Network.clearBrowserCache")
    page.context.set_offline(True)

    page.reload()
    page.click("#sandboxes a")
    live(page)
    assert address_of(page) == room
    assert page.evaluate("document.fonts.load('1em Inter').then((faces) => faces.length)") == 1
    write(page, "pear", "op2")
    open_dialog(page)
    copy = open_tab(page, page.input_value("#share-run"))
    assert address_of(copy) != room
    # A recording plays from its start, and the digest belongs to the moment on screen.
    expect(copy.locator("#toasts")).to_contain_text("recording")
    copy.wait_for_function("quorumscope.playhead.isLive")
    open_dialog(copy)
    expect(copy.locator("#share-digest")).to_have_text(page.inner_text("#share-digest"))
    page.close()
    # This needs another worker, and modules that rooms don't.
    edn = "{:process 0 :type :invoke :f :write :value 1}\n{:process 0 :type :ok :f :write :value 1}"
    assert fetch_lines(copy, "linearizability/check", edn)[-1].get("done")
    copy.close()

    learner = Learner(page.context, host, built_in().get("five-masters"), Mouse)
    learner.next_step()
    learner.page.wait_for_function("() => quorumscope.mode.lesson.clock.coach.maps.has({ id: 'puzzle' })")
    learner.do()
    assert learner.known["done"]
    replaced = learner.room
    undo(learner.page)
    expect(learner.task("sent")).not_to_have_class(re.compile(r"\bmet\b"))
    stored = learner.page.evaluate(STORED_ROOMS)
    assert (replaced in stored, learner.room in stored) == (False, True)
    # The move before it can still be undone after a reload.
    learner.page.reload()
    learner.ready()
    expect(learner.task("two-down")).to_have_class(re.compile(r"\bmet\b"))
    undo(learner.page)
    expect(learner.task("two-down")).not_to_have_class(re.compile(r"\bmet\b"))


@pytest.mark.release("static-site")
def test_the_docs_of_a_saved_site_work_offline(folder: Path, open_page: Open) -> None:
    with StaticHost(folder) as host:
        page = open_page(f"{host.address}glossary/", ready=loaded)
        save_for_offline(page)
    page.context.new_cdp_session(page).send("Network.clearBrowserCache")
    page.context.set_offline(True)
    page.click("#more > summary")
    page.get_by_role("link", name="Docs").click()
    search_and_play(page, host.address)
    page.wait_for_load_state()
    page.keyboard.type("/export grades")
    page.get_by_role("link", name="Read the results, and export grades").click()
    expect(page).to_have_url(re.compile(f"^{host.address}docs/guides/class/#"))


@pytest.mark.release("static-site")
def test_two_tabs_share_a_room_and_a_file_takes_it_to_another_browser(host: StaticHost, open_page: Open) -> None:
    first = open_page(host.sandbox)
    write(first, "apple", "op1")
    room = address_of(first)
    second = open_tab(first, room)
    read = "quorumscope.actions.read('B', 'x').then(({ seq }) => seq)"
    for tab in (first, second):
        tab.evaluate(f"void (window.reads = Promise.all(Array.from({{ length: 10 }}, () => {read})))")
    assert len({seq for tab in (first, second) for seq in tab.evaluate("reads")} - {None}) == 20
    write(second, "pear", "op22")
    expect(card(first, "op22")).to_contain_text("pear")

    other = open_page(room, ready=lambda page: expect(page.locator("#caption")).to_contain_text("in this browser"))
    first.goto(f"{host.address}course/")
    first.click("#progress-open")

    def carry_over() -> None:
        other.goto(f"{host.address}course/")
        other.click("#progress-open")
        other.set_input_files("#progress-file", take(first, "#progress-export").path())
        expect(other.locator("#progress-status")).to_contain_text("Imported one run.")

    score = "localStorage['quorumscope.challenge.old-order']"
    first.evaluate(f"{score} = 2")
    carry_over()
    assert other.evaluate(score) == "2"
    check_accessible(other)
    other.keyboard.press("Escape")
    other.click("#sandboxes a")
    live(other)
    write(other, "fig", "op23")
    write(second, "plum", "op23")
    carry_over()
    damaged = b'{"version": 1, "lessons": {}, "rooms": [{"row": {"id": 7}}]}'
    other.set_input_files("#progress-file", {"name": "a.json", "mimeType": "application/json", "buffer": damaged})
    expect(other.locator("#progress-problem")).to_contain_text("damaged")
    # This browser's own run was opened last.
    for link, value in zip(other.locator("#sandboxes a").all(), ("fig", "plum"), strict=True):
        expect(card(open_tab(other, link.get_attribute("href")), "op23")).to_contain_text(value)


@pytest.mark.release("static-site")
def test_a_new_version_does_not_break_an_open_tab(folder: Path, tmp_path: Path, open_page: Open) -> None:
    site = shutil.copytree(folder, tmp_path / "site")
    old, python = (f"{name}/{next((site / name).iterdir()).name}/" for name in ("static", "python"))
    new = f"static/{'0' * 12}/"
    files = {
        name.replace(old, new): text.replace(old.encode(), new.encode()) for name, text in read_files(site).items()
    }
    del files[build.INVENTORY]
    language_of = {name: found[0] for name in files if (found := re.search(rf"\b(es|zh-Hans|{pseudo.TAG})\b", name))}
    with StaticHost(site) as host:
        page = open_page(host.sandbox)
        save_for_offline(page)
        devtools = page.context.new_cdp_session(page)
        assert devtools.send("Page.getAppManifest")["errors"] == []
        build.save_site(site, files | build.service_worker(files, (new, python), language_of))
        assert not (site / old).exists()
        host.sent.clear()
        page.evaluate("""async () => {
          await (await navigator.serviceWorker.ready).update();
          await new Promise((done) => (navigator.serviceWorker.oncontrollerchange = done));
        }""")
        assert not [file for file in host.sent if python in str(file)], "an unchanged runtime isn't loaded again"
        devtools.send("Network.clearBrowserCache")
        tab = open_tab(page, host.sandbox)
        assert new in tab.content()
        # The old tab loads this dialog's script only now.
        open_dialog(page)
        page.close()
        tab.reload()
        tab.wait_for_function("async () => (await caches.keys()).filter((name) => name.includes('/')).length === 1")


@pytest.mark.release("static-site")
def test_the_picture_does_not_wait_for_python_which_may_fail(host: StaticHost, open_page: Open) -> None:
    page = open_page(f"{host.address}glossary/", ready=loaded)
    host.held = ("3-pyodide.wasm",)
    page.goto(host.sandbox)
    expect(page.locator("g.node")).to_have_count(5)
    check_accessible(page)
    host.missing, host.held = ("3-pyodide.wasm",), ()
    expect(page.locator("#link")).to_have_attribute("data-state", "none")
    page.evaluate("quorumscope.redraw()")
    drawn(page)
    expect(page.locator("#caption")).to_contain_text("Couldn’t download Python.")
    host.missing = ()
    page.reload()
    live(page)


@pytest.mark.release("static-site")
def test_it_warns_and_continues_without_a_database(host: StaticHost, open_page: Open) -> None:
    page = open_page(f"{host.address}glossary/", ready=loaded)
    # This version can't open the database of a later one.
    page.evaluate("new Promise((done) => (indexedDB.open('quorumscope', 99).onsuccess = () => done()))")
    page.goto(host.sandbox)
    expect(page.locator("#toasts")).to_contain_text("can’t save your cluster")
    write(page, "apple", "op1")


@pytest.mark.release("webkit")
def test_a_page_in_webkits_cache_leaves_the_database_free_and_works_after_back(
    host: StaticHost, webkit: WebKit
) -> None:
    def write_and_see(value: str) -> None:
        webkit.press("[data-client=A] [data-do=write]", value)
        webkit.wait_for("g.client[data-client=A][data-outcome=ok]", value)

    webkit.open(host.sandbox, DESKTOP)
    write_and_see("apple")
    room = webkit.evaluate("quorumscope.joined.room")
    webkit.evaluate(KEEP_SAVING)
    webkit.press("header a", "Course")
    webkit.wait_for("#sandboxes a")
    assert webkit.evaluate(f"({STORED_ROOMS})()") == [room]

    webkit.back()
    assert webkit.wait("window.quorumscope && [window.isFromCache]") == [True]
    write_and_see("plum")
    webkit.wait_for("#stage g.node", "plum v2")
    assert webkit.evaluate("[quorumscope.joined.room, document.getElementById('toasts').textContent]") == [room, ""]


@pytest.mark.release("static-site")
def test_a_page_says_that_another_tab_has_the_lock_and_saves_once_it_is_free(host: StaticHost, open_page: Open) -> None:
    page = open_page(host.sandbox)
    other = page.context.new_page()
    other.goto(f"{host.address}glossary/")
    other.evaluate(HOLD_LOCK)
    act(page, "A", "write", "apple")
    expect(page.locator("#toasts")).to_contain_text("another tab blocks it")
    write(page, "pear", "op2")
    other.evaluate("window.isReleased = true")
    page.wait_for_function(f"async () => (await ({STORED_LOGS})()).includes('pear')")
    page.reload()
    live(page)
    expect(card(page, "op1")).to_contain_text("apple")


@pytest.mark.release("static-site")
def test_another_language_keeps_the_room_and_is_remembered(host: StaticHost, open_page: Open) -> None:
    page = open_page(f"{host.address}scenario/partition/?seed=5")
    room = page.evaluate("quorumscope.joined.room")
    page.click("#more > summary")
    page.click(f"[hreflang={pseudo.TAG}]")
    page.wait_for_url(f"**/{pseudo.TAG}/r/*")
    live(page)
    joined = page.evaluate("quorumscope.joined")
    assert (joined["room"], joined["seed"], joined["title"]) == (room, 5, pseudo.pseudo(SCENARIOS["partition"].title))
    assert page.evaluate("quorumscope.actions.crash('n99')")["error"]["sentence"].startswith("⟦")
    page.goto(f"{host.address}course/")
    page.click("#language-offer a")
    expect(page).to_have_url(f"{host.address}{pseudo.TAG}/course/")
    page.goto(f"{host.address}embed/?lang=es#scenario=overlap", wait_until="commit")
    expect(page).to_have_url(f"{host.address}es/embed/#scenario=overlap")


@pytest.mark.release("static-site")
def test_long_jobs_do_not_hold_up_the_room_and_can_be_canceled(host: StaticHost, open_page: Open) -> None:
    page = open_page(host.sandbox)
    job = f"quorumscopeEngine.fetch('search', {json.dumps({'method': 'POST', 'body': json.dumps(LONG_SEARCH)})})"
    page.evaluate(f"async () => void (window.jobs = await Promise.all([{job}, {job}]))")
    write(page, "apple", "op1")
    with page.workers[-1].expect_event("close"):
        page.evaluate("jobs.forEach(({ body }) => body.cancel())")
    assert fetch_lines(page, "staleness?trials=100")[-1] == {"done": True}
    assert fetch_lines(page, "staleness?r=99")[0]["error"]["field"] == "r"


@pytest.mark.release("static-site")
def test_a_cluster_continues_if_the_one_with_the_engine_is_removed(host: StaticHost, open_page: Open) -> None:
    lender = f'<iframe src="{host.address}embed#scenario=overlap" sandbox="allow-scripts allow-same-origin"></iframe>'
    task = '<quorum-scope scenario="overlap" controls="crash open" task="Go." goal="node status=down"></quorum-scope>'
    with course_page(host.address, lender + TEXT + task) as address:
        page = open_page(address, ready=lambda page: page.frame_locator("iframe").locator("#again:enabled").wait_for())
    player = scroll_to(page, 0)
    (worker,) = page.workers
    # Keep the worker busy, so that the command is still waiting when its frame goes away.
    worker.evaluate("void setTimeout(() => { for (;;); })")
    player.locator("[data-switch=n1]").click()
    page.evaluate("document.querySelector('iframe').remove()")
    expect(player.locator("#task")).to_have_text("Go. (done)")
    page.goto(player.locator("#open").get_attribute("href"))
    page.wait_for_function("window.quorumscope?.view?.scene.nodes[0].state.status === 'down'")


@pytest.mark.release("real-time")
def test_nothing_gets_out_of_the_lab_and_it_works_offline(folder: Path, browser: Browser) -> None:
    # This page isn't watched, because the browser reports everything that it blocks.
    with browser.new_context() as context:
        page = context.new_page()
        with StaticHost(folder, policy=None) as host:
            page.goto(f"{host.address}lab/one-node/")
            save_for_offline(page)
            Victim(page.evaluate).suffer_everything(host.address, "code")
            assert not [file for file in host.sent if "leak" in file.name]
        context.new_cdp_session(page).send("Network.clearBrowserCache")
        context.set_offline(True)
        page.reload()
        Victim(page.evaluate).check_recovered()


@pytest.mark.release("static-site")
def test_the_lab_works_if_the_host_sends_the_policy_and_has_its_own_snapshot(host: StaticHost, open_page: Open) -> None:
    page = open_page(f"{host.address}lab/one-node/", ready=loaded)
    Victim(page.evaluate).check_recovered()
    change_snapshot(page, MARK_SNAPSHOT)
    page.evaluate("quorumscopeEngine.prepareSnapshot()")
    page.reload()
    Victim(page.evaluate).check_recovered()
    assert snapshot_marks(page) == [True, False], "the lab's is used, and the rooms' is next to it"

    change_snapshot(page, "return cursor.delete()")
    change_snapshot(page, MARK_SNAPSHOT)
    page.reload()
    Victim(page.evaluate).check_recovered()
    assert snapshot_marks(page) == [False, True], "a new one leaves the rooms' alone"
