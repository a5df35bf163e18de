"""A page that lists everything that the search can find. The browser loads it as its index."""

import re
from functools import cache
from html import unescape

import msgspec

from webapp.course.views import chapters, own_lessons
from webapp.i18n.languages import current_language
from webapp.lessons.outline import ANSWERS
from webapp.lessons.prose import TERMS
from webapp.paths import DOCS
from webapp.server.feature import Feature
from webapp.server.http.responses import page

feature = Feature("search")
feature.setup(lambda site: site.unlinked_pages.append("search"))

# The other pages are for programmers. The docs' own search finds those.
_DOCS = re.compile(r"(start|guides|recipes|ideas)/(?!engine-protocol|listing)")


@feature.get("/search")
def everything() -> str:
    values = {"chapters": chapters(), "own": own_lessons(), "answers": ANSWERS, "terms": TERMS}
    # The docs are only in English.
    docs = _docs() if not current_language().folder and (DOCS / "search.json").is_file() else []
    return page("search/search", script="lessons/glossary", docs=docs, **values)


@cache
def _docs() -> list[dict[str, str]]:
    """Return the sections of the docs as plain text, from the index that Zensical has built."""
    sections = msgspec.json.decode((DOCS / "search.json").read_bytes())["items"]
    return [
        {
            "location": _plain_text(section["location"]),
            "title": _plain_text(section["title"]),
            "text": _plain_text(section["text"]),
            "page": section["path"][-1],
        }
        for section in sections
        if _DOCS.match(section["location"])
    ]


def _plain_text(html: str) -> str:
    without_tags = re.sub("<[^>]*>", " ", html)
    return " ".join(unescape(without_tags).split())
