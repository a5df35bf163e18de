"""Static files, templates, and docs are next to the package in a checkout, and inside it when installed."""

from pathlib import Path

_HERE = Path(__file__).parent
_ROOT = _HERE if (_HERE / "static").is_dir() else _HERE.parent

STATIC = _ROOT / "static"
TEMPLATES = _ROOT / "templates"
# The documentation site, once it's built (mkdocs.yml).
DOCS = _ROOT / "dist" / "docs"
