"""Runs in a notebook: in JupyterLab, in its export, and in a file. No page here can reach a network."""

import os
import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import nbformat
import pytest
from nbconvert import HTMLExporter
from nbconvert.preprocessors import ExecutePreprocessor
from playwright.sync_api import Browser, FrameLocator, Page, expect

import quorumscope as qs
from tests.support import ROOT
from tests.support.browser.axe import check_accessible
from tests.support.browser.pages import DESKTOP, Open, shown_text, watch
from tests.support.server import Server
from tests.support.shown_runs import stale_read

pytestmark = pytest.mark.browser

EXAMPLE = ROOT / "examples" / "quorums.ipynb"
# Each is short enough for a value.
MARKUP = ("</script><img src=x onerror=f()>", "<!--<script>'\"&lt;")
IS_PAGE_DOWN_FREE = "document.body.dispatchEvent(new KeyboardEvent('keydown', { key: 'PageDown', cancelable: true }))"


@pytest.fixture
def page(browser: Browser) -> Iterator[Page]:
    """A page that only reaches this computer."""
    with browser.new_context(viewport=DESKTOP) as context:
        context.route(lambda url: not url.startswith(("file:", "http://127.0.0.1")), lambda route: route.abort())
        page = context.new_page()
        watch(page)
        yield page


@pytest.fixture
def _own_jupyter(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Keep Jupyter away from the user's kernels and settings."""
    for name in ("JUPYTER_CONFIG_DIR", "JUPYTER_DATA_DIR", "IPYTHONDIR", "MPLCONFIGDIR"):
        monkeypatch.setenv(name, str(tmp_path / name))


def player_at(page: Page, place: int) -> FrameLocator:
    iframe = page.locator(".quorumscope-run > iframe").nth(place)
    iframe.scroll_into_view_if_needed()
    expect(iframe.content_frame.locator("g.node")).to_have_count(3)
    return iframe.content_frame


def open_operations(player: FrameLocator) -> None:
    if player.locator("#details").is_hidden():
        player.get_by_role("button", name="Operations").click()


def check_one_plays_and_the_other_waits(page: Page) -> None:
    """The first two outputs must show runs with a stale read."""
    waiting_us = player_at(page, 1).get_by_role("slider").input_value()
    first = player_at(page, 0)
    first.get_by_role("slider").fill("0")
    open_operations(first)
    expect(first.locator(".operation.stale")).to_have_count(0)
    first.get_by_role("button", name="Play").click()
    expect(first.locator(".operation.stale")).to_have_count(1)
    shown_text(first, "Space-time").click()
    expect(first.locator(".st-drawing [data-flight]").first).to_be_attached()
    second = player_at(page, 1)
    expect(second.get_by_role("slider")).to_have_value(waiting_us)
    expect(second.locator(".stages")).to_be_visible()


def check_stays_text(player: FrameLocator, value: str) -> None:
    expect(player.locator("#verdict")).to_contain_text(value)
    open_operations(player)
    expect(player.locator("#operations")).to_contain_text(value)
    expect(player.locator("img")).to_have_count(0)


def test_outputs_keep_to_themselves_and_follow_the_theme(page: Page, tmp_path: Path) -> None:
    outputs = "".join(qs.check(stale_read(value))._repr_html_() for value in MARKUP)
    path = tmp_path / "outputs.html"
    path.write_text(f'<!doctype html><meta charset="utf-8"><body>{outputs}', encoding="utf-8")
    requests = []
    page.on("request", lambda request: requests.append(request.url))
    page.goto(path.as_uri())
    for place in 0, 1:
        expect(page.frame_locator("iframe").nth(place).locator(".caption").first).to_contain_text("stale")
    assert page.evaluate("[scrollY, document.activeElement.tagName]") == [0, "BODY"]
    assert page.evaluate(IS_PAGE_DOWN_FREE)
    expect(page.locator("table").first).to_be_hidden()
    expect(page.locator("img")).to_have_count(0)
    for place, value in enumerate(MARKUP):
        check_stays_text(player_at(page, place), value)
    check_one_plays_and_the_other_waits(page)
    assert requests == [path.as_uri()]

    root = player_at(page, 0).locator("html")
    expect(root).to_have_css("color-scheme", "light")
    page.evaluate("document.body.style.color = 'white'")
    expect(root).to_have_css("color-scheme", "dark")


def test_a_saved_page_waits_at_its_start_is_accessible_and_has_a_table_without_scripts(
    page: Page, browser: Browser, tmp_path: Path
) -> None:
    path = tmp_path / "run.html"
    qs.check(stale_read()).save_html(path)
    page.goto(path.as_uri())
    expect(page.locator("#clock")).to_have_text("0.00 ms")
    expect(page.locator("#verdict")).to_be_hidden()
    expect(page.locator("#marks .violated")).to_have_attribute("d", "")
    page.keyboard.press("PageDown")
    expect(page.locator("#clock")).to_have_text("5.00 ms")
    page.keyboard.press("ArrowLeft")
    expect(page.locator("#clock")).to_have_text("0.00 ms")
    page.get_by_role("button", name="Go to verdict").click()
    expect(page.locator("#verdict")).to_be_visible()
    expect(page.locator("#verdict")).to_contain_text("Ben read cart and got nothing")
    expect(page.locator("#verdict")).to_contain_text("Violated: linearizability")
    expect(page.locator("#cluster")).to_contain_text("3 nodes, client strategy n = 3, w = 1, r = 1")
    expect(page.locator("g.node").first).to_contain_text("plum")
    check_accessible(page)
    with browser.new_context(java_script_enabled=False) as context:
        without_scripts = context.new_page()
        without_scripts.goto(path.as_uri())
        expect(without_scripts.get_by_role("cell", name="write cart = plum")).to_be_visible()


def test_both_views_shrink_to_the_paper(page: Page, tmp_path: Path) -> None:
    path = tmp_path / "run.html"
    stale_read().save_html(path, view="both")
    page.goto(path.as_uri())
    expect(page.locator("g.node")).to_have_count(3)
    page.emulate_media(media="print")
    # As in printing, no script runs between the change of size and the result.
    right_edges = page.evaluate("""() => {
        dispatchEvent(new Event("beforeprint"));
        document.body.style.width = "300px";
        return [".stage > svg", ".printed-diagram > svg"].map(
            (picture) => document.querySelector(picture).getBoundingClientRect().right);
    }""")
    assert all(0 < edge <= 300 for edge in right_edges)


def test_the_link_opens_the_same_run_in_the_sandbox(server: Server, open_page: Open) -> None:
    sim = stale_read()
    page = open_page(sim.link(server.address))
    page.wait_for_function("quorumscope.timeline.at('operation', 'op2', Infinity)")
    ends_us = "['op1', 'op2'].map((id) => quorumscope.timeline.at('operation', id, Infinity).responded_us)"
    assert page.evaluate(ends_us) == [operation.responded_us for operation in sim.operations.values()]


@pytest.mark.release("notebooks")
@pytest.mark.usefixtures("_own_jupyter")
def test_the_example_runs_in_a_kernel_and_its_export_plays(page: Page, tmp_path: Path) -> None:
    notebook = nbformat.read(EXAMPLE, as_version=4)
    assert not any(cell.get("outputs") for cell in notebook.cells)
    # The text says this about the plot.
    claims = "assert list(results.stale_percent == 0) == list(results.w + results.r > 3)\n"
    claims += "assert results.stale_percent.idxmax() == results.latency_ms.idxmin()"
    notebook.cells += [nbformat.v4.new_code_cell(source) for source in (claims, "broken.show()")]
    ExecutePreprocessor(timeout=120).preprocess(notebook, {"metadata": {"path": tmp_path}})
    outputs = [output for cell in notebook.cells for output in cell.get("outputs", ())]
    # The plot, and a still of each run. Quarto would prefer Markdown to those.
    assert sum("image/png" in output.get("data", ()) for output in outputs) == 5
    assert not any("text/markdown" in output.get("data", ()) for output in outputs)

    path = tmp_path / "export.html"
    path.write_text(HTMLExporter().from_notebook_node(notebook)[0], encoding="utf-8")
    page.goto(path.as_uri())
    expect(page.locator(".quorumscope-run > iframe")).to_have_count(4)
    stills = page.locator(".quorumscope-fallback > img")
    assert stills.evaluate_all("(images) => images.map((image) => image.naturalWidth)") == [1400] * 4
    expect(stills.first).to_be_hidden()
    check_one_plays_and_the_other_waits(page)


@contextmanager
def jupyterlab(folder: Path) -> Iterator[str]:
    """Serve a folder, and provide the address."""
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    command = [sys.executable, "-m", "jupyterlab", "--no-browser", "--allow-root", "--ip=127.0.0.1", f"--port={port}"]
    command += ["--IdentityProvider.token=", "--expose-app-in-browser", "--LabApp.news_url=None"]
    with subprocess.Popen(command, cwd=folder, env=os.environ | {"PYTHONPATH": str(ROOT)}) as process:
        try:
            while process.poll() is None:
                with socket.socket() as probe:
                    if probe.connect_ex(("127.0.0.1", port)) == 0:
                        break
                time.sleep(0.1)
            yield f"http://127.0.0.1:{port}"
        finally:
            process.terminate()


@pytest.mark.release("notebooks")
@pytest.mark.usefixtures("_own_jupyter")
def test_runs_play_in_jupyterlab(page: Page, tmp_path: Path) -> None:
    def execute(command: str, **arguments: str) -> None:
        page.evaluate("async (call) => void (await jupyterapp.commands.execute(...call))", [command, arguments])

    imports = "import quorumscope as qs\nfrom tests.support.shown_runs import stale_read\n"
    cells = [nbformat.v4.new_code_cell(f"{imports}qs.check(stale_read({value!r}))") for value in MARKUP]
    # Jupyter doesn't trust an output that it hasn't made itself.
    cells[0].outputs = [nbformat.v4.new_output("display_data", {"text/html": stale_read()._repr_html_()})]
    metadata = nbformat.read(EXAMPLE, as_version=4).metadata
    nbformat.write(nbformat.v4.new_notebook(cells=cells, metadata=metadata), tmp_path / "runs.ipynb")

    with jupyterlab(tmp_path) as address:
        page.goto(f"{address}/lab/tree/runs.ipynb")
        expect(page.get_by_role("cell", name="write cart = plum")).to_be_visible()
        expect(page.locator(".jp-OutputArea iframe")).to_have_count(0)

        expect(shown_text(page, "| Idle")).to_be_visible()
        execute("notebook:run-all-cells")
        for place, value in enumerate(MARKUP):
            check_stays_text(player_at(page, place), value)
        expect(page.locator(".jp-OutputArea img:not([src^='data:image/jpeg'])")).to_have_count(0)
        expect(page.locator(".jp-OutputArea table").first).to_be_hidden()
        check_one_plays_and_the_other_waits(page)

        execute("apputils:change-theme", theme="JupyterLab Dark")
        expect(player_at(page, 0).locator("html")).to_have_css("color-scheme", "dark")
