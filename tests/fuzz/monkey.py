"""Random presses cause no script error, no server error, no raw code on the screen, and no page that's stuck."""

from tests.fuzz.browser import server_and_browser
from tests.support.browser.monkey import Monkey
from tests.support.browser.pages import DESKTOP, PHONE
from tests.support.classroom import new_class
from tests.support.server import Server
from webapp.classroom.model.chapters import BUILT_IN

LESSONS = [
    item.key.removeprefix("lesson-")
    for chapter in BUILT_IN.values()
    for item in chapter.items
    if item.key.startswith("lesson-")
]
SANDBOX_PATHS = r"/(sandbox|run|r/|scenario/)"
PRESSES_PER_CASE = 120


def screen(seed: int) -> dict:
    return PHONE if seed % 2 else DESKTOP


def sandbox(monkey: Monkey, _: Server, seed: int) -> None:
    monkey.visit("learner", "sandbox", SANDBOX_PATHS, screen(seed))


def lesson(monkey: Monkey, _: Server, seed: int) -> None:
    monkey.visit("learner", f"lessons/{LESSONS[seed % len(LESSONS)]}", "/lessons/[^/]+$", screen(seed))


def live_class(monkey: Monkey, server: Server, seed: int) -> None:
    known = new_class(server)
    chapter = list(BUILT_IN)[seed // 2 % len(BUILT_IN)]
    known.do("go_to_item", chapter=chapter, place=seed % len(BUILT_IN[chapter].items))
    monkey.visit("teacher", f"teach/{known.id}/live#teacher={known.token}", f"/teach/{known.id}", screen(seed))
    student = f"class/{known.id}/live#student={known.join('Mia')}"
    monkey.visit("student", student, f"/class/{known.id}", screen(seed + 1))


SCENES = (sandbox, lesson, live_class, lesson)


def monkey(seed: int) -> list[str]:
    turn, place = divmod(seed, len(SCENES))
    with server_and_browser() as (server, browser):
        presser = Monkey(browser, [], server, seed)
        SCENES[place](presser, server, turn + place // 2)
        try:
            presser.run(PRESSES_PER_CASE)
        except AssertionError as report:
            # Its heading is the same for all faults.
            return [str(report).partition("\n")[2]]
    return []
