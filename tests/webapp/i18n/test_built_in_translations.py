"""For a release, each built-in translation has exactly the English texts. Until then, English fills its gaps."""

import pytest

from tests.support.vocabulary import TRANSLATIONS_BY_CODE
from webapp.cli.translations import messages

pytestmark = [pytest.mark.release("translations"), pytest.mark.parametrize("code", TRANSLATIONS_BY_CODE)]


def test_every_text_is_translated(code: str) -> None:
    """That includes the notice "language.unreviewed", as long as no native speaker has reviewed them."""
    known = TRANSLATIONS_BY_CODE[code].known
    missing = [message.context for message in messages() if message.key not in known]
    assert missing == [], "`make generate` lists them. See docs/guides/translating.md."


def test_no_entry_is_for_a_text_that_is_gone(code: str) -> None:
    unused = TRANSLATIONS_BY_CODE[code].known.keys() - {message.key for message in messages()}
    assert sorted(unused) == [], "`pybabel update` removes them. See docs/guides/translating.md."
