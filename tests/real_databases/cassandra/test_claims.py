"""Every claim about Cassandra has a story, or the generated page lists it as not tried."""

import re
from itertools import chain

from markupsafe import Markup

from tests.real_databases.cassandra.claims import NO_CLAIMS, NOT_TRIED, TRIED
from tests.real_databases.cassandra.stories import STORIES
from tests.support import ROOT
from webapp.i18n.catalog import ENGLISH

CONTENT = ROOT / "webapp" / "content"
LISTED = set(chain(*TRIED.values(), *NOT_TRIED.values(), NO_CLAIMS))


def sentences() -> list[str]:
    pages = [ROOT / "templates" / "essay" / "essay.html", *(CONTENT / "lessons").glob("*.html")]
    lines = (Markup(line).striptags() for page in pages for line in page.read_text(encoding="utf-8").splitlines())
    return [sentence for line in lines for sentence in line.split(". ")]


def incidents() -> set[str]:
    texts = {path.stem: path.read_text(encoding="utf-8") for path in (CONTENT / "incidents").glob("*.yaml")}
    return {name for name, text in texts.items() if re.search("preset: (cassandra|scylladb)", text)}


def simplifications() -> set[str]:
    """Return the labels of the points about Cassandra and ScyllaDB. A point without a label is its own."""
    page = (ROOT / "docs" / "ideas" / "simplifications.md").read_text(encoding="utf-8")
    sections = page[page.index("## Cassandra") : page.index("## Dynamo")]
    return {point.partition(".**")[0].removeprefix("**") for point in re.findall(r"^- (.+)", sections, re.M)}


def test_every_claim_is_listed() -> None:
    codes = {code for code, text in ENGLISH.words.items() if "Cassandra" in text}
    assert (codes | incidents() | simplifications()) - LISTED == set()
    naming = [sentence for sentence in sentences() if "Cassandra" in sentence]
    assert [sentence for sentence in naming if not any(claim in sentence for claim in LISTED)] == []


def test_every_listed_claim_and_story_exists() -> None:
    text = "\n".join(sentences())
    quotes = LISTED - ENGLISH.words.keys() - incidents() - simplifications()
    assert [claim for claim in quotes if claim not in text] == []
    assert TRIED.keys() <= {story.title for story in STORIES}
