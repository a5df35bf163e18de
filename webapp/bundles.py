"""Bundle the scripts and style sheets with esbuild, so that a page needs only a few requests.

Newer syntax is rewritten for the oldest browsers in browsers.json: by esbuild in scripts, and by Lightning CSS in style
sheets, where esbuild would leave ``light-dark()`` as it is.

A wheel comes with its bundles. In a checkout, the server makes them again whenever a file has changed, with the
tools that tools/install/vendor.py has left there.
"""

import hashlib
import json
import re
import shutil
import subprocess
import sys
import sysconfig
import tempfile
from pathlib import Path

from webapp.paths import BROWSERS, BUNDLES, STATIC

_EXE = sysconfig.get_config_var("EXE")
ESBUILD = BUNDLES.with_name(f"esbuild{_EXE}")
LIGHTNING_CSS = BUNDLES.with_name(f"lightningcss{_EXE}")

OLDEST_BROWSERS: dict[str, str] = json.loads(BROWSERS.read_bytes())

# Scripts that run on their own, besides those of the pages.
_OTHERS = (
    "js/local/worker.js",
    "js/player/standalone_loader.js",
    "js/search/results.js",
    "js/static_site/serverless.js",
)
_POLYFILLS = "js/compatibility/polyfills.js"
# It tells a browser that it's too old, so it must run in all of them.
_DETECTION = "js/compatibility/detect.js"
# Other sites load it as a classic script.
ELEMENT = "js/player/element.js"
# Half of these pages' code is for dialogs, which a first visit doesn't open. All other pages are one file each.
_SPLIT = ("js/sandbox/sandbox_page.js", "js/lessons/lesson_page.js")
# A notebook saves one of these with each output. So they leave out the parts that only a room can load.
_STANDALONE = _SMALL, _FULL = ("js/player/standalone_page.js", "js/player/standalone_full_page.js")
_ROOMS_ONLY = ("--external:*/ring.js", "--external:*/thing_actions.js")
# The small one is only for runs without a strip.
_STRIP = ("--external:*/strips.js", "--external:*/situation.js")

_LIBRARIES = ("codemirror", "gifenc", "lit", "minisearch", "polyfills", "socket.io-client", "stemmer")
_OPTIONS = (
    *("--bundle", "--minify", "--charset=utf8", "--format=esm", "--log-level=error", "--outbase=."),
    *("--outdir=bundles", "--sourcemap", "--sources-content=false"),
    "--target=" + ",".join(name + version for name, version in OLDEST_BROWSERS.items()),
    # All scripts are two folders deep, so that a path from ``import.meta.url`` is the same in each.
    *("--chunk-names=js/chunks/[name]-[hash]", "--asset-names=[dir]/[name]", "--loader:.woff2=copy"),
    *(f"--alias:{name}=./vendor/{name}.js" for name in _LIBRARIES),
)
_BROWSERSLIST = ", ".join(f"{name} >= {version}" for name, version in OLDEST_BROWSERS.items())

# Matches as much of a text's code as a script spells out: all of "share.copy", and the start of `note.${code}`.
PREFIX_OF_CODE = re.compile(r"""["`](\w+\.[\w.]*)""")
# Imports in comments don't match, because they don't start a line.
_IMPORT = re.compile(r'^import(?:[\s\w*{},$]+from)?\s*"(\.[^"]+)"', re.M)
# Types don't match: ``import("./app.js").Boot``.
_ON_DEMAND = re.compile(r'\bimport\("(\.[^"]+)"\)(?!\.[A-Z])')


class CannotBundle(Exception):
    """A script or a style sheet has an error, or esbuild is missing. The message says which."""


def bundles_of(static: Path, folder: Path = BUNDLES) -> Path:
    """Return the folder with the bundles of these files. Its name is their version. Raises CannotBundle."""
    # A wheel has no bundler, so it keeps its bundles, whatever happens to its other files.
    if not ESBUILD.is_file():
        for shipped in folder.glob("[!.]*"):
            return shipped
        raise CannotBundle(f"There are no bundles in {folder}, and no esbuild to make them. Install Quorumscope again.")
    digest = hashlib.sha256(Path(__file__).read_bytes() + BROWSERS.read_bytes())
    for file in sorted(file for file in static.rglob("[!.]*") if file.is_file()):
        digest.update(file.relative_to(static).as_posix().encode() + b"\0" + file.read_bytes() + b"\0")
    target = folder / digest.hexdigest()[:12]
    if target.is_dir():
        return target
    folder.mkdir(parents=True, exist_ok=True)
    # Other servers may be doing the same, so the folder appears all at once.
    with tempfile.TemporaryDirectory(dir=folder, prefix=".") as work:
        # A folder on Windows can also have a short name. With both, esbuild would bundle each module twice.
        _bundle(static, Path(work).resolve())
        try:
            Path(work, "bundles").rename(target)
        except OSError:
            if not target.is_dir():
                raise
    for older in folder.glob("[!.]*"):
        if older != target:
            shutil.rmtree(older, ignore_errors=True)
    return target


def _run(work: Path, tool: Path, *arguments: str) -> None:
    process = subprocess.run([tool, *arguments], cwd=work, capture_output=True, encoding="utf-8", check=False)
    if process.returncode:
        raise CannotBundle(process.stderr)


def _bundle(static: Path, work: Path) -> None:
    shutil.copytree(static, work, ignore=shutil.ignore_patterns("*.json", "*.png"), dirs_exist_ok=True)
    pages = {file.relative_to(work).as_posix() for file in work.glob("js/*/*_page.js")}
    sheets = [file.relative_to(work).as_posix() for file in work.glob("css/*.css")]
    _run(work, LIGHTNING_CSS, "--targets", _BROWSERSLIST, "--output-dir", "css", *sheets)
    for sheet in sheets:
        _add_plain_content(work / sheet)
    _run(work, ESBUILD, *_OPTIONS, *sorted(pages - {*_SPLIT, *_STANDALONE}), *_OTHERS, _POLYFILLS, *sheets)
    _run(work, ESBUILD, *_OPTIONS, *_ROOMS_ONLY, *_STRIP, _SMALL)
    _run(work, ESBUILD, *_OPTIONS, *_ROOMS_ONLY, _FULL)
    _run(work, ESBUILD, "--minify", "--target=es5", f"--outfile=bundles/{_DETECTION}", _DETECTION)
    _run(work, ESBUILD, "--bundle", "--format=iife", f"--outfile=bundles/{ELEMENT}", ELEMENT)
    for page in _SPLIT:
        _load_words_with_parts(work / "js")
        _import_page_everywhere(work / page)
        _run(work, ESBUILD, *_OPTIONS, "--splitting", page)
        shutil.copytree(static / "js", work / "js", dirs_exist_ok=True)


def _add_plain_content(sheet: Path) -> None:
    """Put ``content: "a"`` before each ``content: "a" / "b"``, which Safari before 17.4 would ignore as a whole."""
    css = re.sub(r'(content: "[^"]*") / ', r"\1; \g<0>", sheet.read_text(encoding="utf-8"))
    sheet.write_text(css, encoding="utf-8", newline="\n")


def _load_words_with_parts(scripts: Path) -> None:
    """Make each import on demand also wait for the texts that the page didn't start with."""
    loader = (scripts / "lib/later_words.js").as_posix()
    for file in scripts.rglob("*.js"):
        code, imports = _ON_DEMAND.subn(r"withWords(\g<0>)", file.read_text(encoding="utf-8"))
        if imports:
            file.write_text(f'{code}import {{ withWords }} from "{loader}";', encoding="utf-8", newline="\n")


def _import_page_everywhere(page: Path) -> None:
    """Make each module that a page loads on demand import the same modules as the page.

    esbuild makes a file for each combination of scripts that share some code. After this, all code that the page
    starts with has the same combination, so it's one file instead of dozens.
    """

    def targets(file: Path, imports: re.Pattern[str]) -> list[Path]:
        return [(file.parent / target).resolve() for target in imports.findall(file.read_text(encoding="utf-8"))]

    reached = [page]
    on_demand = set[Path]()
    # The list grows while imports are found.
    for file in reached:
        on_demand.update(targets(file, _ON_DEMAND))
        reached += {*targets(file, _IMPORT), *on_demand} - {*reached}
    imports = "".join(f'import "{file.as_posix()}";' for file in targets(page, _IMPORT))
    for file in on_demand:
        file.write_text(file.read_text(encoding="utf-8") + imports, encoding="utf-8", newline="\n")


if __name__ == "__main__":
    bundles_of(STATIC, *map(Path, sys.argv[1:]))
