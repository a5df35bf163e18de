"""Render a lesson's text for the page: translated, with choices, tasks, and numbers."""

import copy
import re
from collections.abc import Iterator
from functools import partial

from lxml import etree

from engine.model.commands import EnterLine
from webapp.i18n.catalog import ENGLISH, Language, listed
from webapp.lessons.experiment import LessonStep
from webapp.lessons.lesson import Lesson
from webapp.lessons.prose import BLOCKS, CONDITIONAL, Element, applies, plain, source
from webapp.lessons.question import PredictionTexts

# A task looks like the goal of a puzzle.
GOAL_CLASSES = "card small accent goal"


def _render_blocks(original: Element, lesson: Lesson, language: Language) -> Element:
    """Return a translated copy of a step's text or its notes, with the places that the page fills in from its run."""
    text = copy.deepcopy(original)
    for block in list(text.iter(*BLOCKS)):
        # The block's attributes stay.
        _move_content(_translated(block, lesson, language), to=block)
    for mark in [*text.iter("q-client", "q-goal", "q-number", "q-run", "q-term"), *text.findall(".//q-node[@of]")]:
        _render_mark(mark, lesson, language)
    for element in text.xpath(".//*[@data-if or @data-unless]"):
        element.set("data-applies", "false")
    return text


def render_notes(lesson: Lesson, step: LessonStep) -> str:
    """Return a step's notes as paragraphs of HTML, or "". Only teachers may get them."""
    if step.id not in lesson.prose.notes:
        return ""
    lines = _render_blocks(lesson.prose.notes[step.id], lesson, ENGLISH)
    return "".join(etree.tostring(line, encoding="unicode", method="html", with_tail=False) for line in lines)


def _render_section(lesson: Lesson, step: LessonStep, language: Language) -> Element:
    """Return a translated copy of a step's text, as HTML for the page. It starts hidden."""
    section = _render_blocks(lesson.prose.sections[step.id], lesson, language)
    for figure in section.findall(".//figure[@data-figure]"):
        _render_figure(figure, lesson)

    _set_step_attributes(section, step)
    if lesson.experiment.is_graded and step is lesson.experiment.steps[-1]:
        _render_puzzle(section, lesson, step, language)
    _render_goals(section, step, language)
    for kind in CONDITIONAL:
        for paragraph in section.iterfind(f".//p[@data-{kind}]"):
            paragraph.attrib.update({"class": kind, "hidden": ""})
    for task in section.findall(".//li[@data-task]"):
        _render_task(task, step, language)
    if choices := section.findall(".//li[@data-choice]"):
        _render_choices(choices, step)
    _gather_story(section, step)
    return section


def _gather_story(section: Element, step: LessonStep) -> None:
    """Put what may scroll into one element. The title, and the tasks, goal, or choices, always stay in sight."""
    story = etree.Element("div", {"class": "frame-story"})
    story.extend(section.xpath("*[not(self::h2 or .//*[@data-task or @data-goal or self::input])]"))
    # The learner first wants to know about their prediction.
    for feedback in reversed(story.findall("p[@data-feedback]")):
        if not feedback.get("data-feedback").startswith(f"{step.id}:"):
            story.insert(0, feedback)
    section.insert(1, story)


def _set_step_attributes(section: Element, step: LessonStep) -> None:
    """Give a section and its heading the attributes that the page's script reads."""
    # The prefix avoids clashes with other IDs on the page.
    name = f"step-{step.id}"
    section.attrib.update({"id": name, "class": "step frame-text", "role": "group", "hidden": ""})
    section.attrib.update({"data-step": step.id, "data-kind": step.kind})
    for heading in section.iter("h2"):
        heading.attrib.update({"id": f"{name}-title", "tabindex": "-1"})


def _render_puzzle(section: Element, lesson: Lesson, puzzle: LessonStep, language: Language) -> None:
    """Mark a puzzle's goals, and add its takeaway for when it's solved: its own ``<h3>``, or else the lesson's."""
    section.set("data-goals", " ".join(goal.id for goal in puzzle.tasks))
    explanation = next((step for step in lesson.experiment.steps if step.kind == "why"), None)
    if puzzle.worksheet and (rule := section.find("h3")) is not None:
        rule.set("class", "takeaway")
    elif explanation:
        section.insert(1, _takeaway(lesson.prose.sections[explanation.id], lesson, language))


def _render_goals(section: Element, step: LessonStep, language: Language) -> None:
    """Turn each paragraph with a goal into a card. The first one says that it's a goal."""
    paragraphs = section.xpath("p[*[@data-goal]]")
    for paragraph in paragraphs:
        paragraph.set("class", GOAL_CLASSES)
    # The text may leave out a task, which the last card then has to wait for.
    for last in paragraphs[-1:]:
        last.set("data-tasks", " ".join(goal.id for goal in step.tasks))
    for first in paragraphs[:1]:
        label = etree.Element("em")
        label.text = language.words["lesson.goal"]
        label.tail = f" {first.text or ''}"
        first.text = None
        first.insert(0, label)


def _translated(block: Element, lesson: Lesson, language: Language) -> Element:
    """Return a new element with a block's translation. Values such as plum keep their English word in an attribute."""
    translated = etree.fromstring(f"<x>{language.text(lesson.context, source(block))}</x>")
    for value in translated.iter("q-value"):
        value.set("data-value", plain(value))
        # At the console, learners type the value.
        if lesson.experiment.scenario.has_console is True:
            value.set("translate", "no")
        else:
            value.text = sample_text(value.text or "", language)
    return translated


def sample_text(value: str, language: Language) -> str:
    """Return the word that the picture has for a value, like ``sampleText`` in static/js/lib/words.js."""
    # In the catalog, # stands for the first number in a value.
    number = re.search(r"\d+", value)
    word = language.words.get("sample." + re.sub(r"\d+", "#", value, count=1), value)
    return word.replace("#", number[0]) if number and word != value else word


def _add_english_terms(sections: list[Element], language: Language) -> None:
    """Put the English term after the first use of each translated one."""
    first_uses: dict[str, Element] = {}
    for section in sections:
        for term in section.iterfind(".//*[@data-term]"):
            first_uses.setdefault(term.get("data-term"), term)

    for name, term in first_uses.items():
        if text := language.english_term(name):
            english = etree.Element("span", {"class": "soft", "lang": "en"})
            english.text = text
            # The rest of the sentence has to follow the new element.
            english.tail = term.tail
            term.tail = None
            term.addnext(english)


def _takeaway(why: Element, lesson: Lesson, language: Language) -> Element:
    """Return the sentence to remember, which is the heading of the explanation."""
    takeaway = etree.Element("p", {"class": "takeaway"})
    takeaway.text = plain_translation(why[0], lesson, language)
    return takeaway


def _render_figure(figure: Element, lesson: Lesson) -> None:
    """Tell the figure's script which part of the run to draw."""
    if side := figure.attrib.pop("side", ""):
        figure.set("data-side", side)
    if goal_id := figure.attrib.pop("of", ""):
        goal = next(goal for goal in lesson.experiment.goals if goal.id == goal_id)
        figure.attrib.update({"data-until": goal_id, "data-after": goal.after or ""})
    figure.append(etree.Element("div", {"class": "drawing"}))


def _render_mark(mark: Element, lesson: Lesson, language: Language) -> None:
    """Turn one of a lesson's own elements, such as ``<q-term>``, into what the page shows."""
    name = mark.attrib.pop("of", "")
    side = mark.attrib.pop("side", "")
    match mark.tag:
        case "q-client":
            clients = lesson.experiment.scenario.clients
            place = clients.index(mark.text) if mark.text in clients else 0
            mark.set("class", f"client-{place % 2}")
        case "q-goal":
            mark.tag = "b"
            mark.set("data-goal", name)
            _add_state(mark)
        case "q-number" | "q-node":
            mark.set("class", "number" if mark.tag == "q-number" else "nodes")
            mark.set("data-number", name)
            mark.tag = "span"
            mark.text = "–"
            if after := next(measure.after for measure in lesson.experiment.measures if measure.id == name):
                mark.set("data-after", after)
            if side:
                mark.set("data-side", side)
        case "q-run":
            mark.tag = "span"
            mark.text = sample_text(lesson.result(name, in_comparison=bool(side)), language)
            mark.set("class", "number")
        case "q-term":
            mark.tag = "button"
            mark.attrib.update({"type": "button", "class": "term", "data-term": name})


def _render_choices(choices: list[Element], step: LessonStep) -> None:
    """Turn list items into radio buttons."""
    group = choices[0].getparent()
    group.attrib.update({"class": "choices", "role": "radiogroup", "aria-labelledby": f"step-{step.id}-title"})
    for item in choices:
        item.set("role", "presentation")
        label = etree.Element("label", {"class": "card small choice"})
        value = item.attrib.pop("data-choice")
        etree.SubElement(label, "input", {"type": "radio", "name": step.id, "value": value})
        label.append(_as_span(item))
        item.append(label)


def _render_task(item: Element, step: LessonStep, language: Language) -> None:
    """Give a task's list item its number and its state."""
    _add_state(item)
    item.set("class", f"{GOAL_CLASSES} task")
    item.getparent().set("class", "tasks")
    # The page makes each task a group that takes the focus, and a list item can't be one.
    item.tag = item.getparent().tag = "div"
    task_ids = [task.id for task in step.tasks]
    if len(task_ids) > 1:
        number = etree.Element("em", {"class": "task-number"})
        place = task_ids.index(item.get("data-task")) + 1
        etree.SubElement(number, "span", {"aria-hidden": "true"}).text = f"{place}/{len(task_ids)}"
        spoken = language.words["lesson.task_number"].format(number=place, total=len(task_ids))
        etree.SubElement(number, "span", {"class": "unseen"}).text = f"{spoken} "
        item.insert(0, number)


def _add_state(element: Element) -> None:
    """Follow the text of a task or a goal with a place for its state, which only screen readers see."""
    text = _as_span(element)
    text.set("class", "text")
    element.append(text)
    etree.SubElement(element, "span", {"class": "unseen", "data-state": ""})


def _as_span(item: Element) -> Element:
    """Move the element's content into a new element."""
    inner = etree.Element("span")
    _move_content(item, to=inner)
    return inner


def _move_content(element: Element, *, to: Element) -> None:
    """Replace the text and the children of ``to`` with those of ``element``, which is empty afterward."""
    leading_text = element.text
    element.text = None
    to.text = leading_text
    to[:] = list(element)


def plain_translation(block: Element, lesson: Lesson, language: Language) -> str:
    """Return a block's translation without markup."""
    return plain(_translated(block, lesson, language))


def prediction_texts(lesson: Lesson, step_id: str, language: Language) -> PredictionTexts:
    """Return a prediction's words, without the paragraphs that depend on a run. Raises Refused("unknown_step")."""
    step = lesson.experiment.steps[lesson.experiment.place(step_id)]
    section = _render_section(lesson, step, language)
    story = section.xpath("div/p[not(@hidden or descendant-or-self::*[@data-applies or @data-number])]")
    labels = {field.get("value"): plain(field.getparent()) for field in section.iter("input")}
    return PredictionTexts(plain(section[0]), [plain(paragraph) for paragraph in story], labels)


def _for_paper(section: Element, step: LessonStep, lesson: Lesson, choices: dict[str, str], language: Language) -> None:
    """Add what only static/css/lesson_article.css shows: the scripted run's results, and labels for feedback."""
    if step.impossible:
        section.set("data-outcome", language.words["lesson.no_way"])
    for task in section.iterfind(".//*[@data-task]"):
        for cue in step.script:
            if cue.task == task.get("data-task") and isinstance(cue.command, EnterLine):
                etree.SubElement(task, "span", {"data-scripted": f" {cue.command.text}"})
    for number in section.findall(".//*[@data-number]"):
        result = lesson.result(number.get("data-number"), in_comparison="data-side" in number.attrib)
        text = listed(result.split(), language) if number.get("class") == "nodes" else sample_text(result, language)
        number.addprevious(etree.Element("span", {"data-scripted": text}))
    for element in section.iterfind(".//*[@data-applies]"):
        element.set("data-on-paper", str(applies(element, partial(lesson.result, in_comparison=False))).lower())
    # On paper, no one can test a reason.
    for paragraph in () if step.impossible else section.iterfind(".//p[@data-feedback]"):
        if labels := [choices[name] for name in paragraph.get("data-feedback").split() if name in choices]:
            paragraph.set("data-if-chosen", language.words["lesson.if_chosen"].replace("{choice}", " / ".join(labels)))
    # Such a step is only about using its figure.
    is_only_practice = step.kind == "by_hand" and section.find(".//h3") is None
    if is_only_practice or section.find(".//figure[@data-figure='majorities']") is not None:
        section.set("data-needs-scripts", "")


def _render_sections(lesson: Lesson, language: Language) -> list[Element]:
    sections = [_render_section(lesson, step, language) for step in lesson.experiment.steps]
    _add_english_terms(sections, language)
    return sections


def _as_html(sections: list[Element]) -> str:
    return "\n".join(
        etree.tostring(section, encoding="unicode", method="html", with_tail=False) for section in sections
    )


def render(lesson: Lesson, language: Language = ENGLISH, *, printable: bool = False) -> str:
    """Return a lesson's steps as HTML. If it's ``printable``, it also has what only paper shows."""
    sections = _render_sections(lesson, language)
    if printable:
        fields = (field for section in sections for field in section.iter("input"))
        choices = {f"{field.get('name')}:{field.get('value')}": plain(field.getparent()) for field in fields}
        for section, step in zip(sections, lesson.experiment.steps, strict=True):
            _for_paper(section, step, lesson, choices, language)
    return _as_html(sections)


def render_for_students(lesson: Lesson, language: Language) -> str:
    """Return a lesson's steps as HTML, without the words that follow its first vote. They'd give the answer away.

    A comment takes the place of each piece of text. It has the piece's index in ``withheld_words``.
    """
    sections = _render_sections(lesson, language)
    later_sections = sections[_after_next_vote(lesson, 0) :]
    for index, (element, is_tail) in enumerate(list(_pieces_of_text(later_sections))):
        placeholder = etree.Comment(f"words {index}")
        if is_tail:
            element.tail = None
            element.addnext(placeholder)
        else:
            element.text = None
            element.insert(0, placeholder)
    return _as_html(sections)


def withheld_words(lesson: Lesson, language: Language, step_id: str) -> list[str]:
    """Return what ``render_for_students`` leaves out, up to the next vote. Raises Refused("unknown_step")."""
    end = _after_next_vote(lesson, lesson.experiment.place(step_id))
    sections = _render_sections(lesson, language)[_after_next_vote(lesson, 0) : end]
    return [element.tail if is_tail else element.text for element, is_tail in _pieces_of_text(sections)]


def _after_next_vote(lesson: Lesson, place: int) -> int:
    """Return the place after the first prediction from ``place`` on, or else after the last step."""
    steps = lesson.experiment.steps
    return next((i + 1 for i in range(place, len(steps)) if steps[i].kind == "predict"), len(steps))


def _pieces_of_text(sections: list[Element]) -> Iterator[tuple[Element, bool]]:
    """Yield each element that starts with text, with False, and each one that text follows, with True."""
    for section in sections:
        for element in section.iter(etree.Element):
            if (element.text or "").strip():
                yield element, False
            if (element.tail or "").strip():
                yield element, True
