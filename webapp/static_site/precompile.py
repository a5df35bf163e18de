"""A script for Pyodide, because compiled code only fits the Python that made it.

It uses a room once. Then it compiles the modules that were imported into ``start``, and our others into ``more``.
In another run, it compiles all modules that the lab can need into ``lab``.
"""

import json
import marshal
import os
import sys
from importlib.util import MAGIC_NUMBER
from pathlib import Path

# The modules that learners can use only import these when they need them.
IMPORTED_LATE = ("annotationlib", "heapq", "inspect", "typing", "warnings", "weakref")


def use_a_room() -> None:
    from webapp.static_site.browser.host import BrowserHost

    host = BrowserHost(lambda name: Path("source", name).read_bytes(), lambda *_: None)
    room = json.loads(host.on_request(1, "en", "open", '{"scenario": "five-nodes"}'))["room"]
    host.on_request(1, "en", "command", '{"command": {"type": "write", "client": "A", "key": "x", "value": "plum"}}')
    host.tick()
    host.on_request(1, "en", "share", "{}")
    host.restore(json.loads(host.unsaved())[0]["json"])
    for path in (f"r/{room}/history", f"r/{room}/inspect?node=n1"):
        host.fetch("en", "GET", path, b"", lambda *_: None)


def save(folder: str, name: str, source: bytes) -> None:
    """Compile a module's source, and write it into the folder as a .pyc file."""
    file = Path(folder, f"{name}c")
    file.parent.mkdir(parents=True, exist_ok=True)
    # The header's other fields describe a source file, and the archives have none.
    file.write_bytes(MAGIC_NUMBER + bytes(12) + marshal.dumps(compile(source, name, "exec", optimize=2)))


def save_imported(folder: str) -> None:
    """Compile each Python module that has been imported so far into the folder."""
    for spec in [getattr(module, "__spec__", None) for module in list(sys.modules.values())]:
        if spec and str(spec.origin).endswith(".py"):
            name = spec.name.replace(".", "/") + ("/__init__.py" if spec.submodule_search_locations else ".py")
            save(folder, name, spec.loader.get_data(spec.origin))  # type: ignore[union-attr]


def compile_lab() -> None:
    from engine.lab.runtime.modules import MODULES

    for name in ("webapp.static_site.browser.lab", *MODULES, *IMPORTED_LATE):
        __import__(name)
    save_imported("lab")


def compile_rooms() -> None:
    use_a_room()
    __import__("webapp.static_site.browser.archives")
    save_imported("start")
    for package in ("engine", "webapp"):
        for file in Path("source", package).rglob("*.py"):
            name = file.relative_to("source").as_posix()
            if not Path("start", f"{name}c").exists():
                save("more", name, file.read_bytes())


if __name__ == "__main__":
    {"start": compile_rooms, "lab": compile_lab}[os.environ["ARCHIVE"]]()
