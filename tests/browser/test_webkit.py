"""The main paths in WebKit, the engine of Safari and of every browser on an iPhone. The static site has its own."""

import pytest

from engine.model.commands import Crash, Restart, Write
from tests.support.browser.learner import NUMBERS, OFFER
from tests.support.browser.pages import DESKTOP, IS_QUIET
from tests.support.browser.virtual_time import UNTIL_QUIET
from tests.support.browser.webkit import ENTER, NARROW, WebKit
from tests.support.classroom import new_class
from tests.support.server import Server
from webapp.lessons.experiment import LessonStep
from webapp.lessons.lesson import built_in

pytestmark = pytest.mark.release("webkit")

READS_MAX = 30
BENS_CARD = "((card) => [card.dataset.outcome, card.textContent])(document.querySelector('g.client[data-client=B]'))"


def test_the_essay(server: Server, webkit: WebKit) -> None:
    webkit.open(server.address, NARROW)
    webkit.wait_for("#promise.loaded")
    for label in ("Crash a node", "Restart"):
        webkit.press("[data-figure=opening] [data-move]", label)
    webkit.wait_for("[data-figure=opening] .caption", "Cleo ordered plum, but gets apple")
    assert webkit.evaluate("document.documentElement.scrollWidth <= innerWidth")
    webkit.evaluate("document.querySelector('[data-figure=failed]').scrollIntoView({ behavior: 'instant' })")
    for label in ("Write plum", "Ben reads"):
        webkit.press("[data-figure=failed] [data-move]", label)
    webkit.wait("document.querySelector('[data-figure=failed]').ariaBusy === 'false'")
    webkit.press("[data-figure=failed] .figure-link[href]")
    webkit.wait_for("#stage g.node[data-node=n2]", "plum")


def test_the_steps_of_the_readme(server: Server, webkit: WebKit) -> None:
    webkit.open(f"{server.sandbox}?seed=1", DESKTOP)
    webkit.press("[data-client=A] [data-do=write]")
    webkit.wait_for("g.client[data-client=A][data-outcome=ok]", "apple")
    webkit.evaluate(UNTIL_QUIET)
    webkit.wait("document.querySelectorAll('#stage g.node[data-version=\"1\"]').length === 5")
    for node in ("n1", "n2"):
        webkit.press(f"[data-switch={node}]")
        webkit.wait_for(f"g.node[data-node={node}][data-status=down]")
    webkit.press("[data-client=A] [data-do=write]")
    webkit.wait_for("g.client[data-client=A][data-outcome=ok]", "plum")
    webkit.press("#restart-all")
    webkit.wait("!document.querySelector('#stage g.node[data-status=down]')")
    seen = {}
    for number in range(3, 3 + READS_MAX):
        webkit.press("[data-client=B] [data-do=read-one]")
        webkit.evaluate(UNTIL_QUIET)
        webkit.wait(f"quorumscope.view.scene.operations[0][0] === 'op{number}' && {IS_QUIET}")
        outcome, text = webkit.evaluate(BENS_CARD)
        seen[outcome] = text
        if len(seen) == 2:
            break
    assert "plum" in seen["ok"] and "apple" in seen["stale"]


def make_the_moves(webkit: WebKit, step: LessonStep) -> None:
    """Use the highlighted controls. A goal has none, so follow its solution."""
    for cue in step.script:
        match cue.command:
            case _ if not step.is_goal:
                webkit.press(webkit.wait(f"({OFFER})()"))
            case Crash(node=node) | Restart(node=node):
                webkit.press(f"[data-switch={node}]")
            case Write(client=client, value=value):
                webkit.press(f".stage-actions[data-client={client}] button", value)
        if isinstance(cue.command, Crash | Restart):
            status = "down" if isinstance(cue.command, Crash) else "up"
            webkit.wait_for(f"g.node[data-node={cue.command.node}][data-status={status}]")
        elif cue is not step.script[-1]:
            webkit.wait_for(f"g.client[data-client={cue.command.client}][data-outcome=ok]", cue.command.value)


def test_a_whole_lesson(server: Server, webkit: WebKit) -> None:
    lesson = built_in().get("five-masters")
    webkit.open(f"{server.address}lessons/{lesson.slug}", DESKTOP)
    for step in lesson.experiment.steps:
        section = f".step[data-step={step.id}]"
        webkit.wait_for(section)
        if step.kind == "predict":
            webkit.press(f"{section} .choice:has([value={step.right}])")
        elif step.kind == "puzzle":
            # It has its own room, in which all nodes are up.
            webkit.wait("!document.querySelector('#stage g.node[data-status=down]')")
        make_the_moves(webkit, step)
        if step.impossible:
            webkit.wait("quorumscope.mode.lesson.clock.coach.advice.type === 'closest'")
        if step.kind != "puzzle":
            webkit.wait(f"({NUMBERS})().every(([, , , value]) => value !== null)")
            webkit.press("#lesson-impossible" if step.impossible else "#lesson-next.primary")
    webkit.wait_for(".step[data-kind=puzzle] .won")
    assert webkit.evaluate("document.documentElement.scrollHeight <= innerHeight")
    webkit.open(f"{server.address}course", DESKTOP)
    webkit.wait_for(f"[data-lesson={lesson.slug}][data-state=done]")


def test_a_vote_in_a_class(server: Server, webkit: WebKit) -> None:
    known = new_class(server)
    known.go_live()
    webkit.open(f"{server.address}teach/{known.id}/live#teacher={known.token}", DESKTOP)
    webkit.press("#class-dialog-yes")
    webkit.press("[data-client=A] [data-do=write]")
    webkit.evaluate(UNTIL_QUIET)
    webkit.wait("document.querySelectorAll('#stage g.node[data-version=\"1\"]').length === 5")
    teacher = webkit.window
    student = webkit.new_window()
    webkit.open(f"{server.address}join/{known.code}", NARROW)
    webkit.press("#join-remember")
    webkit.press("#join-name")
    webkit.type(f"Mia{ENTER}")
    webkit.wait_for(".frame-title > .chip", "Mia")

    webkit.switch_to(teacher)
    webkit.press("#live-ask")
    webkit.press("#live-questions button")
    webkit.switch_to(student)
    webkit.wait_for("#caption .headline", "What does Ben read?")
    webkit.press("#poll .choice", "apple")
    webkit.switch_to(teacher)
    webkit.wait_for("#live-count", "1 of 1 answered")
    webkit.press("#live-next", "Run it")
    webkit.switch_to(student)
    webkit.wait_for(".poll-note", "You called it.")


@pytest.mark.usefixtures("built_lab")
def test_the_lab(server: Server, webkit: WebKit) -> None:
    webkit.open(f"{server.address}lab/one-node", DESKTOP)
    webkit.press(".cm-line", "pass")
    webkit.type(" # mine")
    webkit.wait("localStorage['quorumscope.lab.one-node']?.includes('pass # mine')")
    webkit.press("#break")
    webkit.wait_for("#summary [data-state=violated]", "A write and a read")
    webkit.press(".chart-row button")
    webkit.wait_for(".cm-line[data-actors]")
    webkit.press("button", "Stage")
    webkit.wait_for("#player g.node")
