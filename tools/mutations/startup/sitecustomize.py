"""Load the compiled code next to this file instead of the checkout's files (see tools/mutations/probes.py).

Each Python that has this file in its path runs it first, so it also applies to the servers and commands of a test.
"""

import builtins
import marshal
import mmap
from importlib.machinery import SourceFileLoader
from pathlib import Path
from types import CodeType

_FOLDER = Path(__file__).parent
_get_original_code = SourceFileLoader.get_code


def _get_code(loader: SourceFileLoader, fullname: str) -> CodeType | None:
    for version in ("mutated", "probed"):
        replacement = Path(f"{_FOLDER}/{version}/{loader.path}")
        if replacement.exists():
            return marshal.loads(replacement.read_bytes())
    return _get_original_code(loader, fullname)


with (_FOLDER / "reached").open("r+b") as _file:
    vars(builtins)["__reached__"] = mmap.mmap(_file.fileno(), 0)
SourceFileLoader.get_code = _get_code  # type: ignore[method-assign]
