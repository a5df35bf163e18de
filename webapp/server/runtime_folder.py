"""Where a server finds the files that run Python in a browser. ``quorumscope build-runtime`` builds them."""

import hashlib
import time
from contextlib import suppress
from pathlib import Path

from webapp.paths import STATIC
from webapp.settings import ServerSettings

_ROOT = Path(__file__).parents[2]
_SOURCES = (".py", ".yaml", ".html", ".json", ".po")

# The scripts that are part of the runtime, by their names there.
SCRIPTS = {"lab.js": STATIC / "js/lab/worker.js", "loader.js": STATIC / "js/local/loader.js"}
# A file next to the folder, while it's being built. After this time, assume that the build was killed.
BUILDING = "building"
_BUILD_MAX_S = 600


def runtime_folder(settings: ServerSettings) -> Path:
    """Return the folder, which may not exist yet.

    Its name is a hash of the code, the lessons, and the translations. So browsers never get another version's engine.
    """
    sources = hashlib.sha256(b"".join(file.read_bytes() for file in SCRIPTS.values()))
    for folder in (_ROOT / "engine", _ROOT / "webapp", STATIC / "words", settings.lessons, settings.translations):
        for file in sorted(folder.rglob("*")) if folder else ():
            if file.suffix in _SOURCES and file.is_file():
                sources.update(file.name.encode() + b"\0" + file.read_bytes())
    return (settings.runtime or settings.data_dir / "runtime").absolute() / f"runtime-{sources.hexdigest()[:12]}"


def runtime_state(folder: Path) -> str:
    """Return "ready", "preparing", or "missing"."""
    with suppress(OSError):
        if folder.is_dir():
            return "ready"
        if time.time() - folder.with_name(BUILDING).stat().st_mtime < _BUILD_MAX_S:
            return "preparing"
    return "missing"
