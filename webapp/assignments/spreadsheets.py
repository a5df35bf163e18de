"""Keep a text in a CSV file as it is. A spreadsheet treats each cell as if someone had typed it, even in quotes."""

import re

# Spreadsheets run cells that start with these as formulas.
_FORMULA_START = re.compile(r'(^|[,;])(?="*[-=+@\t\r\n＝＋－＠])')

# These become numbers, but look the same. With more digits, Excel shows and saves them as 1.23457E+11.
_PLAIN_NUMBER = re.compile(r"0|[1-9][0-9]{0,10}")

_WORD = re.compile(r"[^\W\d_]+")

# The letters of a value that only follow a digit: an exponent, a time, or a date in Chinese, Japanese, or Korean.
_UNIT = re.compile(r"(?<=\d)\W*(?:e(?=\W*\d)|t(?=\d)|(?:[ap]\.? ?m?|z)\b|[年月日时時分秒년월일])")

_MONTHS = """
    january february march april may june july august september october november december
    enero febrero marzo abril mayo junio julio agosto septiembre octubre noviembre diciembre
    januar februar märz mrz mai juni juli oktober dezember
    janvier février mars avril juin juillet août septembre octobre novembre décembre
    gennaio febbraio aprile maggio giugno luglio settembre ottobre dicembre
    janeiro fevereiro março maio junho julho setembro outubro novembro dezembro
    januari februari maart mrt mei augustus maj augusti
"""
_WEEKDAYS = "monday tuesday wednesday thursday friday saturday sunday"
_CURRENCIES = "r kr chf eur usd zł kč ft rs rp"

# The other words of a value. A name in a date can be cut off after three letters or more.
_VALUE_WORDS = {name[:length] for name in f"{_MONTHS} {_WEEKDAYS}".split() for length in range(3, len(name) + 1)}
_VALUE_WORDS.update(_CURRENCIES.split())

# Truth values, and errors such as #N/A.
_CONSTANT = re.compile(r"true|false|verdadero|falso|wahr|falsch|vrai|faux|vero|verdadeiro|waar|onwaar|#.+")


def safe_cell(cell: str) -> str:
    """Return a text that a spreadsheet neither runs nor converts, even if it splits cells at the other separator."""
    without_formulas = _FORMULA_START.sub(r"\1'", cell)
    # A leading apostrophe marks the rest as plain text.
    return f"'{without_formulas}" if _may_be_converted(without_formulas.casefold()) else without_formulas


def _may_be_converted(text: str) -> bool:
    """Return True if a text may be read as a value: it has a digit, and no word that a number or a date can't have.

    Which punctuation a value can have depends on the program and its language, so any is taken to fit.
    """
    if text.startswith("'") or _PLAIN_NUMBER.fullmatch(text):
        return False
    if _CONSTANT.fullmatch(text):
        return True
    words = _WORD.findall(_UNIT.sub(" ", text))
    return any(map(str.isdigit, text)) and _VALUE_WORDS.issuperset(words)
