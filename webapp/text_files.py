"""The one place where a user's file becomes text. static/js/lib/files.js does the same in the page."""

from collections.abc import Iterable, Iterator
from pathlib import Path


class NotUtf8(ValueError):
    """A file is in another encoding, or isn't text. ``line`` has its first invalid byte."""

    advice = "Save the file with the encoding UTF-8."

    def __init__(self, line: int) -> None:
        super().__init__(f"line {line} isn't text in UTF-8. {self.advice}")
        self.line = line


def decode(content: bytes, first_line: int = 1) -> str:
    """Return the text of UTF-8, without a byte order mark. Raises NotUtf8."""
    try:
        text = content.decode("utf-8-sig")
    except UnicodeDecodeError as error:
        raise NotUtf8(first_line + error.object.count(b"\n", 0, error.start)) from None
    # UTF-16 without a byte order mark can be valid UTF-8, but every other character is then a null.
    if "\0" in text:
        raise NotUtf8(first_line + text.count("\n", 0, text.index("\0")))
    return text


def decode_lines(lines: Iterable[bytes]) -> Iterator[str]:
    """Decode a file that may be too large to hold in memory. Raises NotUtf8."""
    return (decode(line, number) for number, line in enumerate(lines, start=1))


def file_text(path: Path) -> str:
    """Return a file's text, with a line feed at the end of each line. Raises OSError or NotUtf8."""
    return decode(path.read_bytes()).replace("\r\n", "\n").replace("\r", "\n")
