"""Find modules and data in the runtime's files, which ``webapp.static_site.runtime`` builds.

The worker unpacks a first archive, with the modules that rooms need. All others are in a second one, which is
downloaded when the first of them is imported.
"""

import sys
from collections.abc import Callable
from importlib.machinery import ModuleSpec
from pathlib import Path
from zipimport import zipimporter

MORE = "more.zip"
# In the first archive: the names of the modules in the second one.
INDEX = "more.txt"


class Archives:
    """A finder for ``sys.meta_path``. ``download`` saves one of the runtime's files under a path."""

    def __init__(self, download: Callable[[str, str], None]) -> None:
        self._download = download
        self._more = set(self.read(INDEX).decode().split())
        sys.meta_path.append(self)

    def read(self, name: str) -> bytes:
        """Return a file from the first archive, or else from the runtime's folder."""
        return self._file(name).read_bytes()

    def _file(self, name: str) -> Path:
        file = Path(__file__).parents[3] / name
        if not file.exists():
            self._download(name, str(file))
        return file

    def find_spec(self, name: str, _path: object, _target: object = None, /) -> ModuleSpec | None:
        if name not in self._more:
            return None
        archive = self._file(MORE)
        if str(archive) not in sys.path:
            # Libraries look for their own metadata there.
            sys.path.append(str(archive))
        return zipimporter(str(archive.joinpath(*name.split(".")[:-1]))).find_spec(name)
