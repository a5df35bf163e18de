"""Images from Python and the command line, and what converters make of a notebook."""

import base64
import re
import subprocess
import sys
from pathlib import Path
from xml.etree import ElementTree
from zipfile import ZipFile

import nbformat
import psutil
import pytest
from nbconvert.preprocessors import ExecutePreprocessor
from PIL import Image

import quorumscope as qs
from tests.support import ROOT
from tests.support.portable_svg import check_portable, texts
from tests.support.shown_runs import stale_read
from tools.programs import program, quarto

pytestmark = [pytest.mark.browser, pytest.mark.usefixtures("browser")]

HEADLINE = "Violated: linearizability"


def test_a_verdict_is_drawn_at_its_moment_with_its_whole_sentence(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    # The verdict isn't in the first part of this run.
    monkeypatch.setattr("webapp.player.standalone.CHANGES_MAX", 30)
    sim = stale_read("<plüm\x01>")
    sim.write("cart", "later")
    sim.run()
    children = {*psutil.Process().children()}
    qs.check(sim).save(tmp_path / "run.SVG", view="both")
    assert {*psutil.Process().children()} <= children

    svg = ElementTree.parse(tmp_path / "run.SVG").getroot()
    check_portable(svg)
    headline, sentence = svg.findtext("{*}desc").splitlines()
    drawn = " ".join(line.get("aria-label") for line in svg.iterfind(".//*[@aria-label]"))
    assert headline == HEADLINE
    assert "Ben read cart and got nothing" in sentence
    assert drawn.endswith(f"{headline} {sentence}")
    assert "<plüm\ufffd>" in texts(svg)
    assert "later" not in texts(svg)


@pytest.mark.filterwarnings("error::UserWarning")
@pytest.mark.release("notebooks")
def test_a_gif_has_the_chosen_part(tmp_path: Path) -> None:
    stale_read().save(tmp_path / "run.gif", from_ms=1.5, to_ms=1.8, width=400)
    with Image.open(tmp_path / "run.gif") as image:
        assert (image.width, image.n_frames) == (400, 4)


def test_a_browser_that_does_not_start_is_named(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("BROWSER_PATH", "netscape")
    with pytest.raises(RuntimeError, match="BROWSER_PATH is netscape, which doesn't start"):
        stale_read().save(tmp_path / "run.png")
    assert not (tmp_path / "run.png").exists()


@pytest.mark.release("notebooks")
def test_the_example_keeps_its_pictures_and_verdicts_in_powerpoint_and_pdf(
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def output_of(*command: str) -> str:
        return subprocess.check_output(command, cwd=tmp_path, encoding="utf-8")

    program("xelatex")
    program("pandoc")
    for name in ("JUPYTER_CONFIG_DIR", "JUPYTER_DATA_DIR", "IPYTHONDIR", "MPLCONFIGDIR"):
        monkeypatch.setenv(name, str(tmp_path / name))
    notebook = nbformat.read(ROOT / "examples" / "quorums.ipynb", as_version=4)
    notebook.cells.append(nbformat.v4.new_code_cell("qs.check(split_network(w=2, r=2))"))
    ExecutePreprocessor(timeout=120).preprocess(notebook, {"metadata": {"path": tmp_path}})
    nbformat.write(notebook, tmp_path / "quorums.ipynb")
    outputs = [output.get("data", {}) for cell in notebook.cells for output in cell.get("outputs", ())]
    pictures = {base64.b64decode(output["image/png"]) for output in outputs if "image/png" in output}
    assert len(pictures) == 4
    # A still has its verdict in the picture.
    verdicts = [output["text/plain"] for output in outputs if "text/plain" in output and "image/png" not in output]
    sentences = re.findall(r"<Verdict (.*)>", "\n".join(verdicts))
    assert len(sentences) == 1

    output_of(*quarto(), "render", "quorums.ipynb", "--to", "pptx")
    output_of(*quarto(), "render", "quorums.ipynb", "--to", "pdf", "--pdf-engine", "xelatex")
    output_of(sys.executable, "-m", "nbconvert", "quorums.ipynb", "--to", "pdf", "--output", "nbconvert")
    with ZipFile(tmp_path / "quorums.pptx") as slides:
        assert pictures <= {*map(slides.read, slides.namelist())}
        markup = "".join(slides.read(name).decode() for name in slides.namelist() if "slides/slide" in name)
    documents = [re.sub("<[^>]*>", "", markup)]
    for pdf in "quorums.pdf", "nbconvert.pdf":
        assert output_of(program("pdfimages"), "-list", pdf).count(" rgb ") == len(pictures)
        documents.append(output_of(program("pdftotext"), pdf, "-"))
    for document in documents:
        for sentence in sentences:
            # Typesetting changes spaces, hyphens, and quotes.
            assert re.sub(r"\W", "", sentence) in re.sub(r"\W", "", document)
