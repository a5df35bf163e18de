"""Read the file NN-slug.html: a lesson's text in blocks, which are translated one by one.

It's parsed as XML, so errors have a line number. Terms, choices, tasks, and numbers are marked with special elements
and attributes. For how the page shows them, see webapp.lessons.rendering.
"""

import re
from collections.abc import Callable, Iterator
from typing import Any, TypeAlias

from lxml import etree

from engine.model.outcomes import Refused
from webapp.i18n.catalog import ENGLISH, explain
from webapp.i18n.text_validation import picture
from webapp.lessons.experiment import BrokenLesson, LessonProblem

# lxml has no type hints.
Element: TypeAlias = Any

# Only BLOCKS contain text, and only INLINE elements can be inside them. FRAMES contain blocks.
BLOCKS = frozenset({"h1", "h2", "h3", "p", "li", "td", "th", "figcaption"})
FRAMES = frozenset({"article", "section", "aside", "ul", "ol", "table", "thead", "tbody", "tr", "figure", "img"})
MARKS = frozenset({"q-node", "q-client", "q-value", "q-key", "q-term", "q-number", "q-run", "q-goal"})
INLINE = MARKS | {"strong", "em", "code", "cite", "sup", "sub", "br", "a"}

# Paragraphs with ``data-hint`` and so on appear only when they're needed. See ``applies`` for two more.
CONDITIONAL = ("hint", "near", "next", "feedback", "won")

ATTRIBUTES = {
    "article": {"data-minutes"},
    "section": {"id"},
    "p": {"class", "data-if", "data-unless", *(f"data-{kind}" for kind in CONDITIONAL)},
    "tr": {"data-if", "data-unless"},
    "li": {"data-choice", "data-task"},
    "q-node": {"of", "side"},
    "q-term": {"of"},
    "q-number": {"of", "side"},
    "q-run": {"of", "side"},
    "q-goal": {"of"},
    "figure": {"data-figure", "of", "side"},
    "a": {"href"},
    "img": {"src", "alt"},
}

# The pictures that a step can name. static/js/lessons/figures.js loads them.
FIGURES = ("majorities", "reads")

# The glossary terms that ``q-term`` can explain in place.
TERMS = tuple(sorted(re.findall(r"^term\.(.+)\.word$", "\n".join(ENGLISH.words), re.MULTILINE)))

# A path has no colon before its first slash. Browsers ignore spaces and control characters in a scheme.
_LINK = re.compile(r"https?://|mailto:|[^:/?#]*(?:[/?#]|\Z)")


class Prose:
    """A lesson's text.

    Attributes:
        sections: By the ID of their step, in order.
        notes: The teacher's notes, by the ID of their step. They aren't in ``root``, so that no page, search, or
            translation can take them for the learners' text.
        problems: Markup that isn't allowed. If there's any, the text can be checked further, but must never be shown.
    """

    def __init__(self, file: str, text: str) -> None:
        """Parse and check the text of a file. Raises BrokenLesson."""
        self.file = file
        parser = etree.XMLParser(resolve_entities=False, no_network=True, remove_comments=True, remove_pis=True)
        try:
            self.root: Element = etree.fromstring(text.encode(), parser)
        except etree.XMLSyntaxError as error:
            raise BrokenLesson(LessonProblem(self.file, error.lineno or 1, f"{error.msg}.")) from None
        self.problems = [
            self.problem(element, reason)
            for element in self.root.iter(etree.Element)
            for reason in self._markup_errors(element)
        ]
        if problems := list(self._malformed()):
            raise BrokenLesson(*problems, *self.problems)

        title, claim, _topics, *sections = self.root
        self.title = plain(title)
        self.claim = plain(claim)
        self.minutes = int(self.root.get("data-minutes", "5"))
        self.sections: dict[str, Element] = {section.get("id", ""): section for section in sections}
        self.notes: dict[str, Element] = {}
        for step_id, section in self.sections.items():
            for aside in section.findall("aside"):
                section.remove(aside)
                self.notes[step_id] = aside

    def elements(self, *tags: str) -> Iterator[Element]:
        """Yield the elements of the text and then of the notes: those with these tags, or else all."""
        for part in (self.root, *self.notes.values()):
            yield from part.iter(*tags)

    def problem(self, element: Element, reason: str) -> LessonProblem:
        return LessonProblem(self.file, element.sourceline or 1, reason)

    def warning(self, element: Element, reason: str) -> LessonProblem:
        return LessonProblem(self.file, element.sourceline or 1, reason, is_warning=True)

    def _malformed(self) -> Iterator[LessonProblem]:
        """Check the outermost elements. With a problem there, nothing else can be read."""
        root = self.root
        if root.getroottree().docinfo.doctype:
            yield self.problem(root, "a lesson can't have a <!DOCTYPE>")
        if root.tag != "article":
            yield self.problem(root, f"expected <article>, got <{root.tag}>")
            return
        if not re.fullmatch(r"[1-9]\d?", root.get("data-minutes", "5")):
            yield self.problem(root, "data-minutes must be a whole number from 1 to 99")
        parts = [f"p.{child.get('class')}" if child.tag == "p" else child.tag for child in root]
        if parts[:3] != ["h1", "p.claim", "p.topics"] or set(parts[3:]) != {"section"}:
            expected = '<h1>, <p class="claim">, <p class="topics">, and then <section>s'
            yield self.problem(root, f"expected {expected} in <article>")
        elif not plain(root[2]):
            yield self.problem(root[2], "name the lesson's topics, as in: Sloppy quorums, hinted handoff")

    def _markup_errors(self, element: Element) -> Iterator[str]:
        """Yield everything that's wrong with one element: its tag, its attributes, or where it is."""
        tag = str(element.tag)
        if tag not in BLOCKS | FRAMES | INLINE:
            yield f"lessons can't contain <{tag}>"
            return
        for name in element.attrib:
            if name not in ATTRIBUTES.get(tag, set()):
                yield f"<{tag}> can't have the attribute {name}"
        if not _LINK.match(element.get("href", "")):
            yield "a link must start with https://, http://, or mailto:, or be a path"
        yield from _nesting_errors(element)
        if tag == "section":
            yield from self._section_errors(element)
        if tag == "aside":
            yield from _note_errors(element)
        if element.get("class") not in ("claim", "topics", "real-name", None):
            yield "class must be claim, topics, or real-name"
        if tag == "img":
            yield from _image_errors(element)
        if tag == "figure" and element.get("data-figure") not in (*FIGURES, None):
            yield f"data-figure must be one of {', '.join(FIGURES)}"
        if tag in ("q-term", "q-number", "q-run", "q-goal") and not element.get("of"):
            yield f"<{tag}> needs the attribute of"

    def _section_errors(self, section: Element) -> Iterator[str]:
        if not section.get("id"):
            yield "a <section> needs the ID of its step"
        if len(section.findall("h2")) != 1 or section[0].tag != "h2":
            yield "a section must start with an <h2>, and have only this one"
        if section.getparent() is not self.root:
            yield "a <section> must be directly inside <article>"

    def blocks(self) -> Iterator[Element]:
        """Yield all blocks of text, in order. Each is translated as a whole."""
        yield from self.root.iter(*BLOCKS)


def _nesting_errors(element: Element) -> Iterator[str]:
    """Check that text and inline elements are inside a block, and that nothing else is."""
    tag = element.tag
    parent = element.getparent()
    is_in_block = parent is not None and parent.tag in BLOCKS | INLINE
    if is_in_block and tag not in INLINE:
        yield f"<{tag}> can't be inside <{parent.tag}>"
    if not is_in_block and tag in INLINE:
        yield f"<{tag}> must be inside a paragraph"
    if tag in FRAMES:
        loose_texts = [element.text, *(child.tail for child in element)]
        if any(text and text.strip() for text in loose_texts):
            yield f"text in <{tag}> must be inside a paragraph"


def _note_errors(aside: Element) -> Iterator[str]:
    """Check that a step has its notes in one place, and that they use nothing that only a learner's page can show."""
    step = aside.getparent()
    if step is None or step.tag != "section" or aside.getnext() is not None:
        yield "an <aside> must be the last element of a <section>"
    if any(line.tag != "p" or set(line.attrib) - {"data-if", "data-unless"} for line in aside):
        yield "an <aside> can only contain <p>, and those can only have data-if and data-unless"
    if aside.xpath(".//q-goal | .//q-term"):
        yield "an <aside> can't contain <q-goal> or <q-term>"


def _image_errors(image: Element) -> Iterator[str]:
    if not image.get("alt"):
        yield "<img> needs the attribute alt, which describes the picture"
    try:
        picture(image.get("src", ""), "src")
    except Refused as refused:
        yield f"src must be a data: URL. {explain(refused)}"


def applies(element: Element, result: Callable[[str], str]) -> bool:
    """Return True if an element's ``data-if`` names a number that isn't 0, and its ``data-unless`` one that is.

    ``result`` returns a number as text, or a dash if it has no value, which counts as 0.
    """
    wanted = {element.get("data-if"): True, element.get("data-unless"): False}
    return all((result(name) not in ("0", "–")) == is_wanted for name, is_wanted in wanted.items() if name)


def source(block: Element) -> str:
    """Return a block's text with its markup, as in the translation files."""
    # The result is parsed again, so text must not turn into markup.
    text = (block.text or "").replace("&", "&amp;").replace("<", "&lt;").replace("]]>", "]]&gt;")
    parts = [text, *(etree.tostring(child, encoding="unicode") for child in block)]
    return " ".join("".join(parts).split())


def plain(block: Element) -> str:
    """Return a block's text without markup."""
    return " ".join("".join(block.itertext()).split())
