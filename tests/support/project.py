"""The files that belong to the project."""

from pathlib import Path

from tests.support import ROOT

PACKAGES = ("engine", "quorumscope", "webapp")
FOLDERS = (*PACKAGES, ".ci", ".github", "docs", "examples", "requirements", "static", "templates", "tests", "tools")
AT_THE_TOP = (
    "*.md",
    "*.json*",
    "*.toml",
    "*.yml",
    ".gitignore",
    ".npmrc",
    "hatch_build.py",
    "run.py",
    "LICENSE",
    "Makefile",
)
NOT_OURS = {".DS_Store", ".env", "__pycache__", "vendor"}


def project_files() -> list[Path]:
    """Return the project's own files, relative to the root. A downloaded copy has no Git to list them."""
    found = [file for pattern in AT_THE_TOP for file in ROOT.glob(pattern)]
    found += [file for folder in FOLDERS for file in (ROOT / folder).rglob("*") if file.is_file()]
    return [name for file in found if NOT_OURS.isdisjoint((name := file.relative_to(ROOT)).parts)]
