"""A teacher's pictures: which ones are accepted, and who gets them when."""

from base64 import b64encode

import pytest

from engine.outcomes import Refused
from webapp.i18n.text_validation import PICTURE_MAX, picture

PNG = b"\x89PNG\r\n\x1a\n"


def url(kind: str, content: bytes) -> str:
    return f"data:image/{kind};base64,{b64encode(content).decode()}"


def test_only_small_files_of_three_kinds_are_pictures() -> None:
    for good in (url("png", PNG), url("jpeg", b"\xff\xd8\xff\xe0"), url("webp", b"RIFF\n\0\0\0WEBP")):
        assert picture(good, "src") == good
    others = ["", "https://example.org/a.png", url("svg+xml", b"<svg/>"), url("png", b"<svg/>"), url("jpeg", PNG)]
    damaged = [url("png", PNG) + end for end in ('" onerror="', "\n", "é")]
    for bad in (*others, *damaged, url("png", PNG + bytes(PICTURE_MAX))):
        with pytest.raises(Refused, match="bad_picture"):
            picture(bad, "src")
