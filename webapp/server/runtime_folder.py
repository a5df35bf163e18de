"""Where a server finds the files that run Python in a browser. ``quorumscope build-runtime`` builds them."""

import hashlib
from pathlib import Path

from webapp.paths import STATIC
from webapp.settings import ServerSettings

_ROOT = Path(__file__).parents[2]
_SOURCES = (".py", ".yaml", ".html", ".json", ".po")


def runtime_folder(settings: ServerSettings) -> Path | None:
    """Return the folder, which may not exist yet, or None if the site doesn't serve them.

    Its name is a hash of the code, the lessons, and the translations. So browsers never get another version's engine.
    """
    if settings.runtime is None:
        return None
    sources = hashlib.sha256()
    for folder in (_ROOT / "engine", _ROOT / "webapp", STATIC / "words", settings.lessons, settings.translations):
        for file in sorted(folder.rglob("*")) if folder else ():
            if file.suffix in _SOURCES and file.is_file():
                sources.update(file.name.encode() + b"\0" + file.read_bytes())
    return settings.runtime.absolute() / f"runtime-{sources.hexdigest()[:12]}"
