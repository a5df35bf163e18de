"""The pictures in a teacher's questions and lessons. Each is stored once, however many versions and classes have it.

Events and states only have a *reference* in place of a picture's ``data:`` URL. Logs from before version 3.1 have the
URLs themselves. A reference never leaves the server, and its digest depends on a secret. So no one can type one, and
it's safe to replace them in any text. Pure.
"""

import hmac
import re
from collections.abc import Callable
from functools import partial
from typing import TypeAlias

from msgspec import structs

from webapp.classroom.model.chapters import ClassChapter, Item, LessonItem, QuestionItem

ReadPicture: TypeAlias = Callable[[str], str | None]
"""Returns the URL for a digest, if the class has that picture."""


_REFERENCE = re.compile(r"picture:(?P<digest>[0-9a-f]{64}):(?P<size>[0-9]{1,6});")
# Smaller ones stay where they are. Otherwise, one save could add thousands of rows.
_LARGE_PICTURE = re.compile(r"data:image/(?:png|jpeg|webp);base64,[A-Za-z0-9+/=]{2000,}")


def without_pictures(chapter: ClassChapter, secret: bytes) -> tuple[ClassChapter, dict[str, str]]:
    """Return a chapter with references, and the URLs of its pictures by their digests."""
    urls: dict[str, str] = {}

    def reference(picture: re.Match[str]) -> str:
        url = picture[0]
        digest = hmac.digest(secret, url.encode(), "sha256").hex()
        urls[digest] = url
        return f"picture:{digest}:{len(url)};"

    items = tuple(_changed(item, partial(_LARGE_PICTURE.sub, reference)) for item in chapter.items)
    return structs.replace(chapter, items=items), urls


def chapter_with_pictures(chapter: ClassChapter, read: ReadPicture) -> ClassChapter:
    return structs.replace(chapter, items=tuple(item_with_pictures(item, read) for item in chapter.items))


def item_with_pictures[AnyItem: Item](item: AnyItem, read: ReadPicture) -> AnyItem:
    return _changed(item, partial(text_with_pictures, read=read))


def text_with_pictures(text: str, read: ReadPicture) -> str:
    """Replace the references in a text. It can be JSON, because neither they nor the URLs need any escaping."""
    return _REFERENCE.sub(lambda reference: read(reference["digest"]) or reference[0], text)


def picture_sizes(text: str) -> dict[str, int]:
    """Return the bytes of each picture that a text refers to, by its digest."""
    return {digest: int(size) for digest, size in _REFERENCE.findall(text)}


def _changed[AnyItem: Item](item: AnyItem, change: Callable[[str], str]) -> AnyItem:
    """Change the part of an item that can have pictures."""
    if isinstance(item, QuestionItem) and item.picture:
        return structs.replace(item, picture=structs.replace(item.picture, url=change(item.picture.url)))
    if isinstance(item, LessonItem) and item.files:
        return structs.replace(item, files=structs.replace(item.files, html=change(item.files.html)))
    return item
