"""Check a lesson's text: it must be easy to follow, match the run, and refer only to what exists."""

import re
from collections.abc import Iterable, Iterator

from lxml import etree

from webapp.i18n.catalog import sentence
from webapp.lessons.experiment import UNSURE, Experiment
from webapp.lessons.lesson import Lesson, shown
from webapp.lessons.problems import Problem
from webapp.lessons.prose import CONDITIONAL, TERMS, Element, plain
from webapp.lessons.script_run import ScriptRun

# Limits for text that beginners can follow when they hear it.
SENTENCE_WORDS_MAX = 22
PARAGRAPH_SENTENCES_MAX = 4
WHY_SENTENCES = 3
# For lessons that end with a puzzle.
STEP_WORDS_MAX = 60

_END = re.compile(r"(?<=[.!?])\s+")

# Without “one”, which usually isn't a number but an article or a pronoun.
_WORDS = "two three four five six seven eight nine ten eleven twelve thirteen fourteen fifteen sixteen"
WORDS = {word: number for number, word in enumerate(_WORDS.split(), start=2)}

# Marks numbers that don't depend on the run, such as the two ends of a link.
GENERAL = "general"

# Doesn't match digits in names, such as n1 or v2.
_NUMBER = re.compile(rf"(?<![\w.])(?:\d+(?:\.\d+)?|{'|'.join(WORDS)})(?![\w])", re.IGNORECASE)

# Selects a block's text without code, and without numbers that are inserted from the run.
_WRITTEN = etree.XPath(".//text()[not(parent::code or parent::q-number or parent::q-run)]")

# Words that readers understand without an explanation.
EVERYDAY = frozenset(
    {"client", "concurrent", "crash", "digest", "key", "message", "node", "outage", "read", "tie", "version", "write"}
)


def wording_problems(lesson: Lesson) -> Iterator[Problem]:
    """Check that the text is easy to follow."""
    prose = lesson.prose
    for block in prose.blocks():
        sentences = _sentences(block)
        if not sentences and not len(block):
            yield prose.problem(block, f"<{block.tag}> is empty")
        for words in (len(text.split()) for text in sentences):
            if words > SENTENCE_WORDS_MAX:
                yield prose.problem(block, f"this sentence has {words} words. The limit is {SENTENCE_WORDS_MAX}")
        if len(sentences) > PARAGRAPH_SENTENCES_MAX:
            reason = f"this paragraph has {len(sentences)} sentences. The limit is {PARAGRAPH_SENTENCES_MAX}"
            yield prose.problem(block, reason)
    kinds = {step.id: step.kind for step in lesson.experiment.steps}
    for name, section in prose.sections.items():
        if [child.tag for child in section].count("h2") != 1 or section[0].tag != "h2":
            yield prose.problem(section, "a section must start with an <h2>, and have only this one")
        # Other paragraphs appear only if they're needed.
        words = sum(len(plain(block).split()) for block in section.iter("p", "li") if not _is_conditional(block))
        if words > STEP_WORDS_MAX:
            yield prose.problem(section, f"this step has {words} words. The limit is {STEP_WORDS_MAX}")
        count = sum(len(_sentences(block)) for block in section.iter("p"))
        if kinds.get(name) == "why" and count != WHY_SENTENCES:
            yield prose.problem(section, f"the explanation must have {WHY_SENTENCES} sentences, not {count}")


def _is_conditional(block: Element) -> bool:
    return any(f"data-{kind}" in block.attrib for kind in CONDITIONAL)


def _sentences(block: Element) -> list[str]:
    return [text for text in _END.split(plain(block)) if text]


def reference_problems(lesson: Lesson) -> Iterator[Problem]:
    """Check that everything that the text refers to exists, and that each choice has feedback."""
    prose, experiment = lesson.prose, lesson.experiment
    measures = {measure.id for measure in experiment.measures}
    choices = {f"{step.id}:{choice}": place for place, step in enumerate(experiment.steps) for choice in step.choices}
    unsure = {f"{step.id}:{UNSURE}" for step in experiment.steps if step.kind == "predict"}
    answered = set()
    for element in prose.root.iter("q-term", "q-number", "q-run", "p"):
        of, side = element.get("of"), element.get("side")
        if element.tag == "q-term" and of not in TERMS:
            yield prose.problem(element, f"the glossary has no term {of}. Choose from {', '.join(TERMS)}")
        if element.tag in ("q-number", "q-run") and of not in measures:
            yield prose.problem(element, f"unknown number {of}")
        if side is not None and (side != "beside" or experiment.scenario.beside is None):
            reason = "side can only be `beside`, and this needs a comparison cluster: `scenario.beside`"
            yield prose.problem(element, reason)
        for name in element.get("data-said", "").split():
            answered.add(name)
            if name not in choices.keys() | unsure:
                yield prose.problem(element, f"unknown choice {name}")
    for name, place in choices.items():
        if name not in answered:
            reason = f"the choice {name.partition(':')[2]} has no feedback. Add a <p data-said>"
            yield lesson.yaml.problem(f"$.steps[{place}].choices", reason)


def number_problems(lesson: Lesson, run: ScriptRun) -> Iterator[Problem]:
    """Check that ``stated`` explains each number in the text, and that the run has the same value."""
    stated = lesson.experiment.stated
    used = set()
    for block in lesson.prose.blocks():
        for number in _NUMBER.findall("".join(_WRITTEN(block))):
            used.add(number.lower())
            if number.lower() not in stated:
                yield lesson.prose.problem(block, f"the number {number} has no source. Add it to stated")
    for number, names in stated.items():
        for name in (names,) if isinstance(names, str) else names:
            if name == GENERAL:
                continue
            values = _values(lesson, lesson.experiment, run, name)
            if not values:
                yield lesson.yaml.problem(f"$.stated.{number}", f"unknown number, goal, or setting {name}")
            elif str(WORDS.get(number, number)) not in values:
                reason = f"{name} is {', '.join(dict.fromkeys(values))} when the scripts run"
                yield lesson.yaml.problem(f"$.stated.{number}", reason)
        if number not in used:
            yield lesson.yaml.problem(f"$.stated.{number}", f"{number} isn't in the text")


def _values(lesson: Lesson, experiment: Experiment, run: ScriptRun, name: str) -> list[str]:
    """Return the values that a number in the text can have, or an empty list if the name is unknown.

    For a measure or setting, these are its values before and after each step. For a goal, it's the count that the goal
    needs. With the prefix ``beside.``, they're from the comparison cluster, and with ``puzzle.``, from the puzzle.
    """
    if name.startswith("beside."):
        return _values(lesson, experiment, run.beside, name.removeprefix("beside.")) if run.beside else []
    if name.startswith("puzzle."):
        puzzle = experiment.puzzle
        return _values(lesson, puzzle, lesson.run_part(puzzle), name.removeprefix("puzzle."))
    if name == "clients":
        return [str(len(experiment.scenario.clients))]
    if name == "actions":
        return [str(step.actions) for step in experiment.steps if step.actions]
    results = run.results
    if name in results[-1].goals:
        return [str(results[-1].goals[name].needed)]
    if name in results[-1].measures:
        return [shown(result.measures[name].value) for result in results]
    return [shown(getattr(result.cluster, name)) for result in results if hasattr(result.cluster, name)]


def terms_problems(lessons: Iterable[Lesson]) -> Iterator[Problem]:
    """Yield the terms that are used before a ``q-term`` explains them."""
    words = {term: re.compile(rf"\b{re.escape(_word(term))}(?:e?s)?\b", re.IGNORECASE) for term in TERMS}
    known = set(EVERYDAY)
    for lesson in lessons:
        for block in lesson.prose.blocks():
            known |= {mark.get("of", "") for mark in block.iter("q-term")}
            if block.tag in ("h1", "h2") or block.get("class") == "claim":
                continue
            text = plain(block)
            for term, word in words.items():
                if term not in known and word.search(text):
                    known.add(term)
                    yield lesson.prose.problem(block, f"{_word(term)} is used before a <q-term> explains it")


def _word(term: str) -> str:
    return sentence(f"term.{term}.word")
