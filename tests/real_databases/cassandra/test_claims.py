"""Every claim about Cassandra has a story, or the generated page lists it as not tried."""

import re
from itertools import chain

from markupsafe import Markup

from tests.real_databases.cassandra.claims import NO_CLAIMS, NOT_TRIED, PROCEDURES, TRIED
from tests.real_databases.cassandra.stories import STORIES
from tests.support import ROOT
from webapp.i18n.catalog import ENGLISH

CONTENT = ROOT / "webapp" / "content"
LISTED = set(chain(*TRIED.values(), *NOT_TRIED.values(), PROCEDURES, NO_CLAIMS))


def sentences() -> list[str]:
    pages = [ROOT / "templates" / "essay" / "essay.html", *(CONTENT / "lessons").glob("*.html")]
    lines = (Markup(line).striptags() for page in pages for line in page.read_text(encoding="utf-8").splitlines())
    return [sentence for line in lines for sentence in line.split(". ")]


def incidents() -> set[str]:
    texts = {path.stem: path.read_text(encoding="utf-8") for path in (CONTENT / "incidents").glob("*.yaml")}
    return {name for name, text in texts.items() if re.search("preset: (cassandra|scylladb)", text)}


def test_every_claim_is_listed() -> None:
    codes = {code for code, text in ENGLISH.words.items() if "Cassandra" in text or "mycluster.cassandra." in code}
    assert (codes | incidents()) - LISTED == set()
    naming = [sentence for sentence in sentences() if "Cassandra" in sentence]
    assert [sentence for sentence in naming if not any(claim in sentence for claim in LISTED)] == []


def test_every_listed_claim_and_story_exists() -> None:
    text = "\n".join(sentences())
    assert [claim for claim in LISTED - ENGLISH.words.keys() - incidents() if claim not in text] == []
    assert TRIED.keys() <= {story.title for story in STORIES}
