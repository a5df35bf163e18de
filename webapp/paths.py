"""Static files, templates, and what's built are next to the package in a checkout, and inside it when installed."""

from pathlib import Path

_HERE = Path(__file__).parent
_ROOT = _HERE if (_HERE / "static").is_dir() else _HERE.parent

STATIC = _ROOT / "static"
TEMPLATES = _ROOT / "templates"
# The tested versions of all packages, with their hashes.
LOCKS = _ROOT / "requirements"
# The course and all texts. They are always inside the package.
CONTENT = _HERE / "content"
# The oldest version of each browser that the pages work in. The build, the checks, and the pages all read it.
BROWSERS = _HERE / "browsers.json"
# The documentation site, once it's built (mkdocs.yml).
DOCS = _ROOT / "dist" / "docs"
# Has one folder, with the bundled scripts and style sheets (webapp/bundles.py). Only a checkout has the tools.
BUNDLES = _ROOT / "dist" / "bundles"
# A cache that makes a checkout start faster. An installed package doesn't write to its own folder.
PARSED_TRANSLATIONS = None if _ROOT == _HERE else _ROOT / "dist" / "translations"
# Has one folder, with the files that run the lab's Python in a browser (webapp/static_site/runtime.py).
LAB_RUNTIMES = _ROOT / "dist" / "lab"


def lab_runtime() -> Path | None:
    """Return the folder of the lab's files, whose name is their version, or None if they aren't built yet."""
    return next(LAB_RUNTIMES.glob("[!.]*"), None)
