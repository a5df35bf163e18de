"""Find modules and data in the runtime's files, which ``webapp.static_site.runtime`` builds.

Python starts with an archive of the modules that rooms need. All others are in a second one, which is downloaded when
the first of them is imported.
"""

import sys
from collections.abc import Callable
from importlib.machinery import ExtensionFileLoader, ModuleSpec
from pathlib import Path
from zipimport import zipimporter

START, MORE = "start.zip", "more.zip"
# In the first archive: the names of the modules in the second one.
INDEX = "more.txt"
# The only module in C. It can't be loaded from an archive.
EXTENSION = "msgspec._core"


class Archives:
    """A finder for ``sys.meta_path``. ``download`` saves one of the runtime's files in the current folder."""

    def __init__(self, download: Callable[[str], None]) -> None:
        self._download = download
        self._start = zipimporter(str(Path(__file__).parents[2]))
        self._more = set(self.read(INDEX).decode().split())
        sys.meta_path.append(self)

    def read(self, name: str) -> bytes:
        """Return a file from the first archive, or else from the runtime's folder."""
        try:
            return self._start.get_data(name)
        except OSError:
            return self._downloaded(name).read_bytes()

    def _downloaded(self, name: str) -> Path:
        file = Path(name).absolute()
        if not file.exists():
            self._download(name)
        return file

    def find_spec(self, name: str, _path: object, _target: object = None, /) -> ModuleSpec | None:
        if name == EXTENSION:
            file = Path(f"{name}.so").absolute()
            file.write_bytes(self.read(file.name))
            return ModuleSpec(name, ExtensionFileLoader(name, str(file)), origin=str(file))
        if name not in self._more:
            return None
        archive = self._downloaded(MORE)
        if str(archive) not in sys.path:
            # Libraries look for their own metadata there.
            sys.path.append(str(archive))
        return zipimporter(str(archive.joinpath(*name.split(".")[:-1]))).find_spec(name)
