"""Build hook: get the browser libraries, and bundle them with our own scripts and style sheets.

A wheel also gets the documentation site, and Python for the lab. In a checkout, run.py builds those.
"""

import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface


class BrowserLibraries(BuildHookInterface):  # type: ignore[type-arg]
    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        root = Path(self.root)
        run(root, "tools.install.vendor")
        if version == "editable":
            run(root, "webapp.bundles")
        if self.target_name == "wheel" and version == "standard":
            # Not in pyproject.toml: it would hold for editable installs too, and those use the checkout's own folders.
            build_data["force_include"] |= {name: f"webapp/{name}" for name in ("requirements", "static", "templates")}
            self.work = tempfile.TemporaryDirectory(prefix="quorumscope-wheel-")
            work = Path(self.work.name)
            build_docs(root, work)
            run(root, "webapp.bundles", work / "dist" / "bundles")
            run(root, "webapp.static_site.runtime", work / "dist" / "lab")
            build_data["force_include"][str(work / "dist")] = "webapp/dist"


def run(folder: Path, module: str, *arguments: str | Path) -> None:
    """Run a module. If it fails, exit without a traceback, which would hide the module's own message."""
    if status := subprocess.call([sys.executable, "-B", "-m", module, *arguments], cwd=folder):
        sys.exit(status)


def build_docs(root: Path, work: Path) -> None:
    """Build dist/docs from a copy in ``work``, so that no page of an earlier build gets into the wheel."""
    shutil.copytree(root / "docs", work / "docs", ignore=shutil.ignore_patterns(".env"))
    shutil.copytree(root / "examples", work / "examples")  # A page includes one of them.
    shutil.copy(root / "mkdocs.yml", work)
    run(work, "zensical", "build")
