"""Write JSON and ZIP files in pieces, so that a large one is never in memory as a whole. Pure."""

from collections.abc import Buffer, Callable, Iterable, Iterator
from io import RawIOBase
from typing import cast
from zipfile import ZIP_DEFLATED, ZipFile

from msgspec import Struct, json, structs

# A ZIP file ends with a directory of all its files. Until then, ``zipfile`` keeps about this much for each of them.
ZIP_BYTES_PER_FILE = 600


def lazy[T](values: Iterable[T | None]) -> list[T]:
    """Return a stand-in for a list, whose values are only computed when ``json_pieces`` needs them. Skip None."""
    return cast(list[T], filter(None, values))


def json_pieces(value: object) -> Iterator[bytes]:
    """Yield a value as JSON. If it's a struct or a dictionary, its fields can be iterators of more such values."""
    fields = structs.asdict(value) if isinstance(value, Struct) else value
    if isinstance(value, Iterator):
        yield b"["
        for place, pieces in enumerate(map(json_pieces, value)):
            yield b"," if place else b""
            yield from pieces
        yield b"]"
    elif isinstance(fields, dict) and any(isinstance(field, Iterator) for field in fields.values()):
        for place, (name, field) in enumerate(fields.items()):
            yield (b"," if place else b"{") + json.encode(name) + b":"
            yield from json_pieces(field)
        yield b"}"
    else:
        yield json.encode(value)


def zip_pieces(files: Iterable[tuple[str, str]], yield_control: Callable[[], None] = lambda: None) -> Iterator[bytes]:
    """Yield a ZIP file with these names and texts. Its directory is one piece, so that calls ``yield_control``."""
    output = _ZipOutput()
    with ZipFile(output, "w", ZIP_DEFLATED) as archive:
        try:
            for name, text in files:
                archive.writestr(name, text)
                yield output.drain()
        except BaseException:
            # The download has ended early. Closing the archive would still write the whole directory.
            archive.infolist().clear()
            raise
        output.on_write = yield_control
    yield output.drain()


class _ZipOutput(RawIOBase):
    """Collects what ``zipfile`` writes. It can't seek, so ``zipfile`` never goes back to what has been sent."""

    def __init__(self) -> None:
        self.on_write: Callable[[], None] = lambda: None
        self._written = bytearray()

    def write(self, data: Buffer) -> int:
        self.on_write()
        self._written += data
        return memoryview(data).nbytes

    def drain(self) -> bytes:
        written = bytes(self._written)
        self._written.clear()
        return written
