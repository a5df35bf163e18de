"""A learner who takes a lesson step by step, with the highlighted controls or with any others."""

import json
import re
from typing import Any

from msgspec.structs import replace
from playwright.sync_api import BrowserContext, Locator, Page, expect

from engine.model.commands import Crash, EnterLine, OperationCommand, Partition, Restart
from engine.model.operations import OPERATION_TYPES
from tests.support.browser.gestures import Gestures, Keys, Mouse, heading_of
from tests.support.browser.pages import address_of, reveal_setting, watch
from tests.support.browser.virtual_time import pass_time, run_until_quiet
from tests.support.browser.worksheets import judged, solve
from tests.support.server import Server
from webapp.content.worksheets import WORKSHEETS
from webapp.i18n.catalog import ENGLISH, Language, sentence
from webapp.lessons.experiment import Cue, LessonStep
from webapp.lessons.lesson import Lesson, shown
from webapp.lessons.rendering import sample_text

# The frame has these controls in every step.
ALWAYS_THERE = ("hash-ring", "spacetime", "time")
# These are on the stage, or on the card of a thing.
ON_THINGS = {"nodes", "inspector", "clients", "read-one", "how", "more-clients"}

# What the learner can do next, once there is something.
OFFER = """() => {
  const button = document.getElementById("lesson-do");
  if (!document.querySelector(".step:not([hidden]) .task:not(.met)")) return "continue";
  if (button.hidden || button.ariaDisabled !== "false") return false;
  return button.classList.contains("primary") ? "#lesson-do" : "[data-next-move]";
}"""

# Whether an element is on the screen, and nothing covers it.
IN_SIGHT = """(selector) => {
  const element = document.querySelector(selector);
  const { left, width, top, bottom } = element.getBoundingClientRect();
  return [top + 4, bottom - 4].every((y) => element.contains(document.elementFromPoint(left + width / 2, y)));
}"""

# Each number on the page: its ID, its cluster, the text, and the run's value.
NUMBERS = """() => {
  const { run } = window.quorumscope;
  return [...document.querySelectorAll(".step:not([hidden]) [data-number]")]
    .filter((output) => output.checkVisibility() && !(output.closest("td") && output.textContent === "–"))
    .map((output) => {
      const { number, side } = output.dataset;
      const timeline = side === "comparison" ? run.comparison : run.timeline;
      const value = timeline?.at("measure", number, Infinity)?.value ?? null;
      const names = [...output.querySelectorAll("q-node")].map((node) => node.textContent).join(" ");
      return [number, side === "comparison", names || output.textContent, value];
    });
}"""

# Each control: its names, whether it should be there, and whether it is.
CONTROLS = """() => [...document.querySelectorAll("[data-control]")].map((element) => [
  element.dataset.control.split(" "), element.hasAttribute("data-in"), element.checkVisibility(),
])"""


def ready(page: Page) -> None:
    """Wait until a lesson's page shows its room."""
    page.wait_for_selector("#stage g.node")
    # The first frame is drawn shortly before the answer arrives.
    page.wait_for_function("() => document.documentElement.dataset.connection === 'up'")
    # A new room is only created once the learner acts.
    page.wait_for_function("() => quorumscope.connection.want() || quorumscope.joined")


def painted(page: Page) -> None:
    """Wait until the changes so far are drawn. A page may never be idle, such as while a node offers a hint."""
    page.wait_for_function(
        """async () => {
          const frame = () => new Promise((done) => requestAnimationFrame(done));
          await frame();
          await frame();
          const { due = [], drawnAt, playhead } = window.quorumscope ?? {};
          const since_ms = playhead?.wall_ms();
          while ([...due].some((part) => !(drawnAt.get(part) >= since_ms))) await frame();
          return true;
        }"""
    )


def undo(page: Page) -> None:
    """Take back the last move, and wait for the room without it."""
    room = page.evaluate("quorumscope.joined.room")
    page.click("#lesson-back[data-undoes]")
    page.wait_for_function("room => quorumscope.joined.room !== room", arg=room)
    painted(page)


class Learner:
    """A learner. ``Learner(context, server, lesson, Mouse)`` opens the lesson."""

    def __init__(
        self,
        context: BrowserContext,
        server: Server,
        lesson: Lesson,
        device: type[Mouse] | type[Keys],
        language: Language = ENGLISH,
    ) -> None:
        self.language = language
        self.lesson = lesson
        self.steps = lesson.experiment.steps
        self.page: Page = context.new_page()
        watch(self.page)
        self.device = device(self.page)
        self.place = 0
        self.answers: dict[str, str] = {}
        self.page.goto(f"{server.address}{language.folder}lessons/{lesson.slug}")
        self.ready()

    def ready(self) -> None:
        ready(self.page)
        self.gestures = Gestures(self.page, self.device, self.language)

    # State

    @property
    def step(self) -> LessonStep:
        return self.steps[self.place]

    @property
    def has_work(self) -> bool:
        """Whether the step has something to ``do``."""
        return bool(self.step.tasks) or self.step.kind in ("example", "by_hand")

    @property
    def is_at_end(self) -> bool:
        return self.step is self.steps[-1]

    @property
    def section(self) -> Locator:
        return self.page.locator(f"#prose [data-step={self.step.id}]")

    @property
    def next(self) -> Locator:
        return self.page.locator("#lesson-next")

    @property
    def known(self) -> dict[str, Any]:
        """The saved progress of the lesson."""
        known: dict[str, Any] = json.loads(self.page.evaluate("localStorage['quorumscope.progress']"))["lessons"]
        return known[self.lesson.slug]

    @property
    def room(self) -> str:
        return self.page.evaluate("quorumscope.joined.room")

    def task(self, name: str) -> Locator:
        return self.section.locator(f"[data-task={name}]")

    # Steps

    def next_step(self) -> None:
        """Go on. After a wrong reason for an impossible goal, that takes the try that disproves it."""
        goal = self.steps[self.place - 1]
        if goal.impossible and self.answers.get(self.step.id) not in (None, self.step.right):
            self._test_reason()
            return
        room = self.room
        self.device.press(self.page.locator("#lesson-impossible") if self.step.impossible else self.next)
        self.place += 1
        if self.step.kind == "puzzle":
            self.arrive_after(room)
        if self.step.worksheet:
            judged(self.page)

    def _test_reason(self) -> None:
        """Make the closest try again, by the hints' moves, because an earlier goal may have left any nodes down."""
        room = self.room
        self.device.press(self.next)
        self.place -= 1
        self.arrive_after(room)
        expect(self.section.locator(".feedback:visible")).to_have_count(1)
        self._run()
        coach = "quorumscope.mode.lesson.clock.coach"
        while self.page.evaluate(f"{coach}.advice.type") != "closest":
            self.page.evaluate(f"{coach}.followAdvice()")
            self.finish_move()
            self.page.wait_for_function(f"() => {coach}.advice.type !== 'wait'")
        expect(self.next).to_be_visible()
        self.device.press(self.next)
        self.place += 2

    def check_place(self) -> None:
        """Check that only this step is shown, with its controls, and that the focus is at its start."""
        expect(self.page.locator(".step:visible")).to_have_attribute("data-step", self.step.id)
        count = sentence("lesson.count", {"place": self.place + 1, "steps": len(self.steps)}, self.language)
        expect(self.page.locator(".frame-count")).to_have_text(count)
        assert address_of(self.page).replace("/#", "#").endswith(f"/lessons/{self.lesson.slug}#{self.step.id}")
        if self.place:
            expect(self.section).to_be_focused()
        names = {name for step in self.steps[: self.place + 1] for name in step.controls}
        names = {"settings:catch_up_on_restart" if name == "catch-up" else name for name in names}
        names |= {"settings" for name in names if name.startswith("settings:")}
        for of, is_in, is_visible in self.page.evaluate(CONTROLS):
            is_required = bool(names.intersection(of))
            assert is_in == is_required, f"{self.step.id}: {of} is {'' if is_in else 'not '}on the page"
            assert is_in or not is_visible, f"{self.step.id}: {of} is to be seen"
        for name in names - ON_THINGS if not self.step.is_goal else ():
            if setting := re.fullmatch("settings:(.+)", name):
                expect(reveal_setting(self.page, setting[1], self.device.press)).to_be_visible()
                self.gestures.close_details()
            elif name not in ALWAYS_THERE:
                assert any(name in of for of, *_ in self.page.evaluate(CONTROLS)), f"no control is called {name}"
        if self.step.view:
            expect(self.page.locator(".world")).to_have_attribute("data-view", self.step.view)

    def choose(self, choice: str) -> None:
        self.answers[self.step.id] = choice
        self.device.check(self.section.locator(f"input[value='{choice}']"))

    def wrong(self) -> str:
        return next(choice for choice in self.step.choices if choice != self.step.right)

    def check_feedback(self) -> None:
        """Check that only the feedback for this learner's choice is shown."""
        for feedback in self.section.locator("[data-feedback]").all():
            answers = [answer.split(":") for answer in (feedback.get_attribute("data-feedback") or "").split()]
            expect(feedback).to_be_visible(visible=any(self.answers.get(step) == choice for step, choice in answers))

    def check_in_sight(self, selector: str) -> None:
        self.page.wait_for_function(IN_SIGHT, arg=selector)

    def check_evidence(self) -> None:
        """Check that the page shows details of what met the step's goal. That takes a click."""
        if self.step.select is None:
            return
        met = "goal => quorumscope.run.timeline.at('goal', goal, Infinity)?.by"
        self.page.wait_for_function(met, arg=self.step.select)
        by: str = self.page.evaluate(met, self.step.select)
        title = self.page.locator("#inspector-title")
        if by.startswith("op"):
            expect(title).to_be_hidden()
        self.device.press(self.page.locator("#lesson-details"))
        name = self.page.locator("#inspector-summary") if by.startswith("op") else title
        expect(name).to_have_text(heading_of(re.split("[/@]", by)[0]))
        expect(title).to_be_visible()
        if by.startswith("op"):
            expect(self.page.locator("#why p").first).to_be_visible()
        self.gestures.close_details()

    def press_in_menu(self, selector: str) -> None:
        self.device.press(self.page.locator(".frame-opener"))
        self.device.press(self.page.locator(f".frame-menu {selector}"))

    # Experiment

    def finish_move(self) -> None:
        """Skip to the end of the last move. If the lesson stops time midway, only its clock finds that moment."""
        if not self.step.stops:
            run_until_quiet(self.page)

    def _run(self) -> None:
        self.page.evaluate(
            "quorumscope.connection.call('command', { command: { type: 'run' } }, new Set(['already_running']))"
        )
        self.finish_move()

    def do(self) -> None:
        """Use each task's highlighted control, which must be in sight with the task. Or solve the step."""
        if self.step.worksheet:
            solve(self.page, self.device, WORKSHEETS[self.step.worksheet], is_example=self.step.kind == "example")
        elif self.step.is_goal:
            self.perform(self.step.script)
        else:
            for cue in self.step.script:
                painted(self.page)
                self.page.wait_for_function(OFFER)
                control = self.page.evaluate(OFFER)
                if control == "continue":
                    break
                self.check_in_sight(f"[data-step={self.step.id}] .task:not(.met)")
                expect(self.page.locator(".world")).to_be_in_viewport(ratio=0.95)
                expect(self.section.locator(".near:visible")).to_have_count(0)
                self._use(control, cue)
                self.finish_move()
        self.check_done()

    def _use(self, control: str, cue: Cue) -> None:
        assert (control == "#lesson-do") == self._is_off_stage(cue), f"{cue.command} is made with {control}"
        self.check_in_sight(control)
        highlighted = self.page.locator(control).first
        if not self.step.allowed:
            self.gestures.give(cue.command, highlighted)
            return
        # After a goal, the highlighted node can be another one than the script's. Then the two swap their parts.
        if isinstance(cue.command, Crash | Restart) and (node := highlighted.get_attribute("data-switch")):
            self.gestures.substitute(cue.command.node, node)
        self.device.press(highlighted)

    def perform(self, script: tuple[Cue, ...]) -> None:
        """Give commands with the picture and the usual controls, or the goal's. Then let time run."""
        now_ms = 0.0
        for cue in script:
            pass_time(self.page, cue.at_ms - now_ms)
            now_ms = cue.at_ms
            painted(self.page)
            if self.step.is_goal:
                self.gestures.give(cue.command, self._option(cue))
            elif self._is_offered(cue, is_first=cue is script[0]):
                self.gestures.give(cue.command, self.page.locator("#lesson-do"))
            else:
                self.gestures.give(cue.command)
        self._run()

    def _is_off_stage(self, cue: Cue) -> bool:
        """Return True if the stage has no control for this command. A small one has no buttons on its cards."""
        if self.page.locator(".world[data-view=spacetime]").count():
            return True
        if isinstance(cue.command, OperationCommand):
            return self.page.locator("#stage[data-hides-actions]").count() > 0
        # Only a data center has a control that cuts it off.
        if isinstance(cue.command, Partition):
            return not self.lesson.experiment.scenario.settings.datacenters
        return not isinstance(cue.command, Crash | Restart)

    def _option(self, cue: Cue) -> Locator | None:
        """Return the button for a goal's move, or None if it has another control. If it's in a menu, open that."""
        if isinstance(cue.command, EnterLine):
            return None
        if isinstance(cue.command, OperationCommand) and not self._is_off_stage(cue):
            kind = cue.command.kind
            buttons = self.page.locator(f"#stage .stage-actions[data-client={cue.command.client}] [data-do^={kind}]")
            if not OPERATION_TYPES[kind].takes_value:
                return buttons
            return buttons.filter(has_text=sample_text(cue.command.value or "", self.language))
        if not self._is_off_stage(cue):
            return None
        options = [command for command in self.step.commands if self._is_off_stage(replace(cue, command=command))]
        button = self.section.locator(".options button").nth(options.index(cue.command))
        if not button.is_visible():
            self.device.press(button.locator("xpath=ancestor::details/summary"))
        return button

    def _is_offered(self, cue: Cue, *, is_first: bool) -> bool:
        """Return True if only the task's button can give this command. At first, it only offers the first task's."""
        offers = self.step.script[:1] if is_first else self.step.script
        is_scripted = any(cue.command == scripted.command for scripted in offers)
        return is_scripted and (self._is_off_stage(cue) or getattr(cue.command, "via", None) is not None)

    def start_over(self) -> None:
        """Restart the step in a new room."""
        self._begin("#lesson-again")

    def show_me(self) -> None:
        """Open a new room in which the engine performs the step."""
        if self.step.worksheet:
            self.press_in_menu("#lesson-show")
            solve(self.page, self.device, WORKSHEETS[self.step.worksheet], is_example=True)
            self.check_done()
            return
        self._begin("#lesson-show")
        self.finish_move()
        self.check_done()

    def _begin(self, button: str) -> None:
        room = self.room
        self.press_in_menu(button)
        self.arrive_after(room)

    def arrive_after(self, room: str) -> None:
        """Wait for another room."""
        self.page.wait_for_function(
            "room => quorumscope.joined.room !== room && quorumscope.run.room === quorumscope.joined.room", arg=room
        )
        painted(self.page)
        self.gestures.instead.clear()

    def check_done(self) -> None:
        if self.is_at_end:
            expect(self.section.locator(".won").first).to_be_visible()
            return
        if self.step.impossible:
            self.page.wait_for_function("() => quorumscope.mode.lesson.clock.coach.advice.type === 'closest'")
            return
        if self.step.is_goal:
            expect(self.section.locator(".goal:not(.met)")).to_have_count(0)
        for task in () if self.step.is_goal else self.step.tasks:
            expect(self.task(task.id)).to_have_class(re.compile(r"\bmet\b"))
            expect(self.task(task.id).locator("[data-state]")).to_have_text(self.language.words["lesson.done"])
        expect(self.next).to_have_class(re.compile(r"\bprimary\b"))
        expect(self.next).to_have_text(self.language.words["lesson.next"])

    def check_numbers(self) -> None:
        """Check that every number matches the run, and what the lesson expects."""
        self.page.wait_for_function(
            f"""() => ({NUMBERS})().every(([, , text, value]) =>
              value !== null && (text === value || Math.abs(Number(text) - value) <= 0.005 * Math.abs(value)))"""
        )
        numbers = {(number.id, False): number.expected for number in self.step.numbers}
        numbers |= {(number.id, True): number.expected_in_comparison for number in self.step.numbers}
        for name, comparison, *_ in self.page.evaluate(NUMBERS):
            if (expected := numbers.get((name, comparison))) is not None:
                side = "[data-side=comparison]" if comparison else ":not([data-side=comparison])"
                for number in self.section.locator(f"[data-number={name}]{side}").all():
                    values = expected if isinstance(expected, tuple) else (expected,)
                    expect(number).to_have_text(re.compile(f"^({'|'.join(re.escape(shown(one)) for one in values)})$"))
