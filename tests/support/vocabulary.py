"""The built-in translations, and the words that their readers may see. As a script, it prints both as JSON."""

import json
import re
from functools import cache

from webapp.cli.translations import messages
from webapp.course.incidents import INCIDENTS
from webapp.i18n.translations import TRANSLATIONS, read_all
from webapp.lessons.outline import OUTLINE

TRANSLATIONS_BY_CODE = {translation.language.code: translation for translation in read_all(TRANSLATIONS)}
TRANSLATED = {code: translation.language for code, translation in TRANSLATIONS_BY_CODE.items()}

# These texts have English words on purpose: for the search, or from code.
_MIXED = re.compile(r"faq\.|search\.(fillers|synonyms|untaught)|exercise|check\.|history\.|refused\.")
_NOT_SHOWN = re.compile(r'<q-value>.*?</q-value>|<i lang="en">.*?</i>|<[^>]*>|\{\w+\}')


def latin_words(text: str) -> set[str]:
    return set(re.findall(r"[a-zà-öø-ÿ]{2,}", text.lower()))


@cache
def vocabulary(code: str) -> set[str]:
    """Return a language's words. A text without a translation adds its English ones, so changing it fails no test."""
    known = TRANSLATIONS_BY_CODE[code].known
    shown = (
        known.get(message.key, message.key[1])
        for message in messages()
        if not (message.key in known and _MIXED.match(message.context))
    )
    names = [report.system for report in (*INCIDENTS.values(), *OUTLINE.reports.values())]
    return latin_words(" ".join([*names, *(_NOT_SHOWN.sub(" ", form) for forms in shown for form in forms)]))


if __name__ == "__main__":
    found = [
        {"code": code, "words": language.words, "vocabulary": [*vocabulary(code)]}
        for code, language in TRANSLATED.items()
    ]
    print(json.dumps(found))
