"""A step's notes are checked like its text, and learners never get them."""

import pytest

from tests.support.lesson_skeleton import skeleton_with
from webapp.lessons.checking import check, script_problems
from webapp.lessons.lesson import Lesson, built_in
from webapp.lessons.prose import plain
from webapp.lessons.rendering import render, render_notes

NOTE = "how many answers a write waits for."
LAST_LINE = '<p data-won="">A read needs a majority, too.</p>'
# More wouldn't fit below the votes on the teacher's screen.
WORDS_MAX = 50


@pytest.mark.parametrize("lesson", list(built_in()), ids=lambda lesson: lesson.slug)
def test_each_step_that_asks_something_has_short_notes(lesson: Lesson) -> None:
    notes = lesson.prose.notes
    asking = {step.id for step in lesson.experiment.steps if step.kind in ("predict", "goal", "puzzle", "by_hand")}
    assert asking <= notes.keys()
    # Any other node depends on the class's moves, and needs a measure.
    fixed_nodes = set(lesson.prose.root.xpath(".//q-node/text()"))
    for step_id, aside in notes.items():
        assert 2 <= len(aside) <= 3, step_id
        assert len(plain(aside).split()) <= WORDS_MAX, step_id
        assert set(aside.xpath(".//q-node/text()")) <= fixed_nodes, step_id


def test_notes_are_apart_from_the_text_that_is_shown_translated_and_counted() -> None:
    lesson = skeleton_with({NOTE: "why? " * 100})
    assert check(lesson).problems == []
    assert "why?" in render_notes(lesson, lesson.experiment.steps[1])
    assert "why?" not in render(lesson, printable=True)
    assert not any("why?" in plain(block) for block in lesson.prose.blocks())


@pytest.mark.parametrize(
    ("edits", "reason"),
    [
        ({NOTE: "about seven nodes."}, "the number seven has no source"),
        ({NOTE: 'about <q-node of="nothing"/>.'}, "unknown number nothing"),
        ({NOTE: 'about <q-number of="acks"/>.'}, "acks isn't measured in this step"),
        ({NOTE: '<q-run of="acks" side="comparison"/>'}, "needs a comparison cluster"),
        ({LAST_LINE: f'{LAST_LINE}<aside><p><q-number of="acks"/></p></aside>'}, "acks isn't measured in this step"),
        ({LAST_LINE: f"<aside><p>Ask.</p></aside>{LAST_LINE}"}, "must be the last element of a <section>"),
        ({LAST_LINE: "<figure><aside><p>Ask.</p></aside></figure>"}, "must be the last element of a <section>"),
        ({LAST_LINE: f"<aside>{LAST_LINE}</aside>"}, "can only contain <p>"),
        ({NOTE: '<q-term of="quorum">x</q-term>'}, "can't contain <q-goal> or <q-term>"),
        ({NOTE: "<script>alert(1)</script>"}, "can't contain <script>"),
    ],
)
def test_a_faulty_note_is_reported(edits: dict[str, str], reason: str) -> None:
    problems = script_problems(skeleton_with(edits))
    assert any(reason in problem.reason for problem in problems), problems


def test_a_number_in_a_note_must_still_be_true_at_its_step() -> None:
    edits = {
        "A second one does not.</p>": 'A second one does not.</p><aside><p><q-number of="acks"/></p></aside>',
        "    kind: do\n": "    kind: do\n    allowed: [{type: crash, node: [n1]}]\n",
    }
    problems = check(skeleton_with(edits), is_quick=True).problems
    assert any("the text shows acks, which is" in problem.reason for problem in problems)
