"""Give commands as a learner would, with the mouse or the keyboard."""

from abc import ABC, abstractmethod

from msgspec import structs
from playwright.sync_api import Locator, Page, expect

from engine.model.commands import (
    AddItem,
    Command,
    CompareAndSet,
    Configure,
    Crash,
    Delete,
    EnterLine,
    Freeze,
    Gossip,
    Heal,
    Partition,
    Promote,
    Read,
    RemoveItem,
    Restart,
    Skew,
    Wipe,
    Write,
)
from tests.support.browser.pages import reveal, reveal_setting
from webapp.i18n.catalog import Language

# Count the commands that the server has accepted from this page.
WATCH = """() => {
  const { connection } = window.quorumscope;
  const call = connection.call.bind(connection);
  const taken = (window.taken = { count: 0, refused: "" });
  connection.call = async (event, request, expected) => {
    const answer = await call(event, request, expected);
    if (event === "command" && !["set_speed", "run", "pause", "step"].includes(request.command.type)) {
      if (answer && !("error" in answer)) taken.count += 1;
      else taken.refused += ` ${JSON.stringify(request.command)}: ${JSON.stringify(answer)}`;
    }
    return answer;
  };
}"""


class InputDevice(ABC):
    """One way to use a page."""

    def __init__(self, page: Page) -> None:
        self.page = page

    @abstractmethod
    def press(self, button: Locator) -> None: ...

    @abstractmethod
    def pick(self, thing: Locator) -> None:
        """Select something on the stage."""

    @abstractmethod
    def type(self, field: Locator, text: str) -> None: ...

    @abstractmethod
    def slide(self, slider: Locator, value: float) -> None: ...

    @abstractmethod
    def choose(self, field: Locator, option: str) -> None: ...

    @abstractmethod
    def check(self, radio: Locator) -> None:
        """Choose one radio button of a group."""

    def enter(self, line: str) -> None:
        """Run a line in the console."""
        self.type(self.page.locator(".console textarea"), line)
        self.page.keyboard.press("Enter")


class Mouse(InputDevice):
    def press(self, button: Locator) -> None:
        button.click()

    def pick(self, thing: Locator) -> None:
        """Avoid the middle, where messages may pass."""
        body = thing.locator(".body")
        box = body.bounding_box()
        assert box is not None
        body.click(position={"x": 0.3 * box["width"], "y": 0.3 * box["height"]})

    def type(self, field: Locator, text: str) -> None:
        field.click(click_count=3)
        self.page.keyboard.type(text)

    def slide(self, slider: Locator, value: float) -> None:
        """Click on the track, then use the arrow keys: a pixel may be more than one step."""
        low, high = (float(slider.get_attribute(end) or 0) for end in ("min", "max"))
        slider.scroll_into_view_if_needed()
        box = slider.bounding_box()
        assert box is not None
        thumb_px = box["height"]
        x = thumb_px / 2 + (box["width"] - thumb_px) * (value - low) / (high - low)
        slider.click(position={"x": x, "y": box["height"] / 2})
        _arrows(slider, value)

    def choose(self, field: Locator, option: str) -> None:
        if field.get_attribute("type") == "checkbox":
            if field.is_checked() != (option == "True"):
                field.click()
            expect(field).to_be_checked(checked=option == "True")
        else:
            field.select_option(option)

    def check(self, radio: Locator) -> None:
        radio.click()


# Chromium joins taps that are up to 400 ms apart.
DOUBLE_TAP_MS = 450


class Finger(Mouse):
    """Taps, without a keyboard. It needs a touch screen."""

    def press(self, button: Locator) -> None:
        # Two quick taps in one place are a double tap, and Next ignores the second one.
        self.page.wait_for_timeout(DOUBLE_TAP_MS)
        button.tap()

    def check(self, radio: Locator) -> None:
        radio.tap()

    def enter(self, line: str) -> None:
        field = self.page.locator(".console textarea")
        suggestions = self.page.locator(".console-suggestions button")
        while field.input_value() != line:
            texts = suggestions.evaluate_all("buttons => buttons.map(({ dataset }) => dataset.line)")
            fitting = [place for place, text in enumerate(texts) if line.startswith(text)]
            assert fitting, f"no suggestion leads to {line}"
            suggestions.nth(fitting[0]).tap()
            expect(field).not_to_be_focused()
        self.page.locator(".console-run").tap()


# The key that takes the focus toward an element; "": it's there.
KEY_TOWARD = """(target) => {
  const focused = document.activeElement;
  if (focused === target) return "";
  const groupOf = (element) => element.closest("[data-tab-stop]");
  const isItem = !focused.matches("h2, .frame-text, .frame-story, a:not([role=toolbar] *)");
  if (isItem && groupOf(target) && groupOf(target) === groupOf(focused)) return "ArrowRight";
  return target.compareDocumentPosition(focused) & Node.DOCUMENT_POSITION_FOLLOWING ? "Shift+Tab" : "Tab";
}"""


class Keys(InputDevice):
    """The keyboard only."""

    def reach(self, target: Locator) -> Locator:
        """Focus an element that the keys can reach, too."""
        expect(target).to_be_visible()
        expect(target).to_be_enabled()
        target.focus()
        expect(target).to_be_focused()
        return target

    def go_to(self, target: Locator) -> int:
        """Use only Tab, Shift+Tab, and in a group with one stop, the arrow keys. Return the presses of Tab."""
        tabs = 0
        for _ in range(120):
            if not (key := target.evaluate(KEY_TOWARD)):
                return tabs
            self.page.keyboard.press(key)
            tabs += key.endswith("Tab")
        raise AssertionError(f"the keys never came to {target}")

    def press(self, button: Locator) -> None:
        self.reach(button)
        self.page.keyboard.press("Enter")

    def pick(self, thing: Locator) -> None:
        self.press(thing)

    def type(self, field: Locator, text: str) -> None:
        self.reach(field)
        self.page.keyboard.press("ControlOrMeta+a")
        self.page.keyboard.type(text)

    def slide(self, slider: Locator, value: float) -> None:
        _arrows(self.reach(slider), value)

    def choose(self, field: Locator, option: str) -> None:
        self.reach(field)
        if field.get_attribute("type") == "checkbox":
            if field.is_checked() != (option == "True"):
                self.page.keyboard.press("Space")
            return
        values: list[str] = field.evaluate("field => [...field.options].map(({ value }) => value)")
        by = values.index(option) - values.index(field.input_value())
        # Open the list, so that the arrow keys don't choose each option on the way.
        self.page.keyboard.press("Space")
        for _ in range(abs(by)):
            self.page.keyboard.press("ArrowDown" if by > 0 else "ArrowUp")
        self.page.keyboard.press("Enter")
        expect(field).to_have_value(option)

    def check(self, radio: Locator) -> None:
        group = radio.locator("xpath=ancestor::*[@role='radiogroup']").get_by_role("radio")
        self.reach(group.first if group.locator(":scope:checked").count() == 0 else group.locator(":scope:checked"))
        if group.locator(":scope:checked").count() == 0:
            self.page.keyboard.press("Space")
        for _ in range(group.count()):
            if radio.is_checked():
                break
            self.page.keyboard.press("ArrowDown")
        expect(radio).to_be_checked()
        expect(radio).to_be_focused()


def _arrows(slider: Locator, value: float) -> None:
    near = 0.51 * float(slider.get_attribute("step") or 1)
    for _ in range(200):
        off = value - float(slider.input_value())
        if abs(off) <= near:
            return
        before = slider.input_value()
        slider.press("ArrowRight" if off > 0 else "ArrowLeft")
        assert slider.input_value() != before, f"the slider stays at {before}, and {value} is wanted"
    raise AssertionError(f"the slider does not come to {value}")


class Gestures:
    """Give commands by hand. This fails if the page doesn't offer them."""

    def __init__(self, page: Page, device: InputDevice, language: Language) -> None:
        self.language = language
        self.page = page
        self.device = device
        # Nodes that took an operation in place of the script's, where learners can't choose the node.
        self.instead: dict[str, str] = {}
        page.evaluate(WATCH)

    def give(self, command: Command, button: Locator | None = None) -> None:
        """Give the command, with a button if it has its own, and wait until the server has accepted it."""
        before, operations = self.page.evaluate("[taken.count, quorumscope.run.timeline.invoked.length]")
        match command:
            case _ if button is not None:
                self.device.press(button)
            case EnterLine(text):
                self.device.enter(text)
            case Write() | Read() | CompareAndSet() | AddItem() | RemoveItem():
                self._ask(command)
            case Delete(client):
                self.device.press(self.page.locator(f"#stage .stage-actions[data-client={client}] [data-do=delete]"))
            case Crash(node, "kept") | Restart(node):
                switch = self.page.locator(f"#stage [data-switch={self.instead.get(node, node)}]")
                expect(switch).to_be_checked(checked=isinstance(command, Crash))
                self.device.press(switch)
            case Crash(node):
                self._act("node", node, "crash_lost")
            case Wipe(node) | Freeze(node) | Promote(node):
                self._act("node", node, type(command).__name__.lower())
            case Skew(actor, skew_us):
                self._skew(actor, skew_us / 1000)
            case Gossip(node):
                if node is None:
                    self.device.press(reveal(self.page, "#gossip", self.device.press))
                else:
                    self._act("node", node, "gossip")
            case Heal():
                self.device.press(reveal(self.page, "#network[data-do=heal]", self.device.press))
            case Partition(groups):
                self.device.press(self.page.locator(f"#stage [data-members='{' '.join(groups[0])}']"))
            case Configure():
                self._configure(command)
            case _:
                raise AssertionError(f"no gesture is known for {command}")
        self.page.wait_for_function("before => taken.count > before || taken.refused", arg=before)
        refused = self.page.evaluate("taken.refused")
        assert not refused, f"refused: {refused}"
        self.close_details()
        if isinstance(command, Write | Read) and command.via is not None:
            self._see_who_took_it(command.via, operations)

    def substitute(self, meant: str, node: str) -> None:
        """Use a node wherever a script names ``meant``. The node that did that so far takes over its part."""
        previous = self.instead.get(meant, meant)
        other = next((name for name, used in self.instead.items() if used == node), node)
        self.instead[other] = previous
        self.instead[meant] = node

    def close_details(self) -> None:
        """Close a thing's card, and return to a frame's text if its details have taken that place."""
        if self.page.locator("#inspector").is_visible():
            self.device.press(self.page.locator("#inspector-close"))
        if self.page.locator(".frame[data-pane=details]").count():
            self.device.press(self.page.locator(".frame-opener"))

    def select(self, kind: str, name: str) -> None:
        title = self.page.locator("#inspector-title")
        if title.is_visible() and title.inner_text() == heading_of(name):
            return
        self.close_details()
        # In a lesson, a click anywhere on a node flips its switch.
        is_covered = self.page.locator(f"body:has(#lesson) #stage [data-switch={name}]").count()
        device = Keys(self.page) if is_covered else self.device
        device.pick(self.page.locator(f"#stage g.{kind}[data-{kind}={name}]"))
        expect(title).to_have_text(heading_of(name))
        # A hidden card still has its old title.
        expect(title).to_be_visible()

    def _ask(self, command: Write | Read | CompareAndSet | AddItem | RemoveItem) -> None:
        name = "read-one" if command.asks_one else command.kind
        button = self.page.locator(f"#stage .stage-actions[data-client={command.client}] [data-do={name}]")
        has_key = self.page.evaluate("quorumscope.key") == command.key
        shown_value = self.language.words.get(f"sample.{command.value}", command.value or "")
        if has_key and button.count() and shown_value in button.inner_text():
            self.device.press(button)
            return
        # A lesson may keep a client's card closed. Then only the shortcut makes a read that the step doesn't offer.
        if has_key and name == "read" and self.page.locator("#lesson").count():
            self.page.locator(f"#stage g.client[data-client={command.client}]").press("r")
            return
        self.select("client", command.client)
        self.device.type(self.page.locator("#key"), command.key)
        if command.value:
            self.device.type(self.page.locator("#value"), command.value)
        if isinstance(command, CompareAndSet):
            self._unfold()
        self.device.press(self.page.locator(f"#inspector [data-do={name}]"))

    def _see_who_took_it(self, meant: str, before: int) -> None:
        self.page.wait_for_function("before => quorumscope.run.timeline.invoked.length > before", arg=before)
        self.instead[meant] = self.page.evaluate("quorumscope.run.timeline.operationsBy(Infinity, 1)[0][1].via")

    def _act(self, kind: str, name: str, code: str) -> None:
        self.select(kind, self.instead.get(name, name))
        button = self.page.locator(f"#inspector [data-action={code}]")
        if not button.is_visible():
            self._unfold()
        expect(button).not_to_have_attribute("aria-disabled", "true")
        self.device.press(button)

    def _unfold(self) -> None:
        self.device.press(self.page.locator("#inspector .actions details > summary"))

    def _skew(self, actor: str, ms: float) -> None:
        self.select("client" if actor.isupper() else "node", actor)
        form = self.page.locator("#inspector .skew")
        if not form.is_visible():
            self._unfold()
        self.device.type(form.locator("input"), f"{ms:g}")
        self.device.press(form.locator("button"))

    def _configure(self, command: Configure) -> None:
        for name, value in structs.asdict(command).items():
            if value is None:
                continue
            if name in ("n", "w", "r"):
                self.device.slide(reveal(self.page, f"#set-{name}", self.device.press), value)
            elif name == "strategy":
                self.device.check(reveal(self.page, f"#strategy [value={value}]", self.device.press))
            elif name.endswith("_level"):
                self.device.choose(reveal(self.page, f"#set-{name}", self.device.press), value)
            else:
                field = reveal_setting(self.page, name, self.device.press)
                if field.get_attribute("role") == "radiogroup":
                    self.device.check(field.locator(f"[value={value}]"))
                else:
                    self.device.choose(field, str(value))
            self.page.wait_for_function(
                "([name, value]) => quorumscope.run.timeline.at('cluster', 'cluster', Infinity)[name] === value",
                arg=[name, value],
            )


def heading_of(thing: str) -> str:
    """Return what the inspector calls a node, a client, or an operation."""
    names = {"A": "Ada", "B": "Ben", "C": "Cleo", "D": "Dev"}
    return f"Client {names.get(thing, thing)}" if thing.isupper() else thing
