"""Write JSON and ZIP files in pieces, so that a large one is never in memory as a whole. Pure."""

import time
import zlib
from collections.abc import Iterable, Iterator
from struct import pack
from typing import cast

from msgspec import Struct, json, structs

# From the ZIP format's specification (PKWARE's APPNOTE.TXT).
_VERSION = 20
_VERSION_64 = 45
_UTF8_NAMES = 0x800
_MADE_ON_UNIX = 3 << 8
_OWNER_ONLY = 0o100600 << 16
_FILES_MAX = 0xFFFF

_RECORDS_AT_ONCE = 500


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


def zip_pieces(files: Iterable[tuple[str, str]]) -> Iterator[bytes]:
    """Yield a ZIP file of less than 4 GB, with these names and texts.

    It ends with a directory of all files. Until then, ``zipfile`` would keep about 500 bytes for each of them, and a
    class can have 100,000. So this keeps the directory compressed.
    """
    modified = _dos_time(time.localtime())
    full_blocks: list[bytes] = []
    records: list[bytes] = []
    count = offset = directory_bytes = 0
    for name, text in files:
        entry, record = _zip_entry(name.encode(), text.encode(), modified, offset)
        yield entry
        count += 1
        offset += len(entry)
        directory_bytes += len(record)
        records.append(record)
        if len(records) == _RECORDS_AT_ONCE:
            full_blocks.append(zlib.compress(b"".join(records)))
            records.clear()
    yield from map(zlib.decompress, full_blocks)
    yield from records
    yield from _zip_end(count, directory_bytes, offset)


def _dos_time(now: time.struct_time) -> int:
    date = (now.tm_year - 1980) << 9 | now.tm_mon << 5 | now.tm_mday
    time_of_day = now.tm_hour << 11 | now.tm_min << 5 | now.tm_sec // 2
    return date << 16 | time_of_day


def _zip_entry(name: bytes, content: bytes, modified: int, offset: int) -> tuple[bytes, bytes]:
    """Return a file with its header, and its record in the directory. There are no extra fields or comments."""
    deflated = zlib.compress(content, wbits=-zlib.MAX_WBITS)
    sizes = len(deflated), len(content), len(name)
    header = pack("<3H4IH2x", _VERSION, _UTF8_NAMES, zlib.DEFLATED, modified, zlib.crc32(content), *sizes)
    record = pack("<H26s6x2I", _MADE_ON_UNIX | _VERSION, header, _OWNER_ONLY, offset)
    return b"PK\3\4" + header + name + deflated, b"PK\1\2" + record + name


def _zip_end(count: int, directory_bytes: int, directory_offset: int) -> Iterator[bytes]:
    """Yield the records that say where the directory is. The first two (ZIP64) have room for a larger count."""
    if count >= _FILES_MAX:
        long_end = pack("<2H8x4Q", _VERSION_64, _VERSION_64, count, count, directory_bytes, directory_offset)
        yield b"PK\6\6" + pack("<Q", len(long_end)) + long_end
        yield b"PK\6\7" + pack("<4xQI", directory_offset + directory_bytes, 1)
    short_count = min(count, _FILES_MAX)
    yield b"PK\5\6" + pack("<4x2H2I2x", short_count, short_count, directory_bytes, directory_offset)
