"""Random stories, without results. They have no counters, because a random replica leads a real increment."""

from random import Random
from typing import Any

from engine.model import commands
from engine.model.datacenters import lay_out
from engine.model.units import HOUR
from tests.real_databases.stories import KEY, Action, DeliverHints, EvictCaches, Lose, Step, Story

FRUIT = "apple pear plum fig lime kiwi mango peach lemon grape melon cherry date olive".split()  # noqa: SIM905
THEMES = [
    ("losses",),
    ("transactions", "losses"),
    ("tombstones", "repairs"),
    ("transactions", "hints", "losses"),
    ("timestamps", "losses", "repairs"),
    ("hints", "losses"),
    ("data centers", "repairs", "hints"),
    ("transactions", "tombstones", "repairs"),
    ("transactions", "data centers"),
    ("tombstones", "hints"),
]
LEVELS = ["ONE", "ONE", "TWO", "THREE", "QUORUM", "QUORUM", "QUORUM", "ALL", "LOCAL_ONE", "LOCAL_QUORUM", "EACH_QUORUM"]
# Longer than Cassandra keeps a proposal, and short enough that many skips don't reach the year 2038.
GRACE_US = 4 * HOUR


def two_datacenters(copies: int) -> dict[str, Any]:
    """Return the settings for these copies on n1 to n4, and two more on n5 and n6."""
    return {"n": copies + 2, "datacenters": lay_out({"dc1": copies, "dc2": 2}, nodes=[4, 2])}


def random_story(seed: int) -> Story:
    return _Author(seed).story()


class _Author:
    def __init__(self, seed: int) -> None:
        self.seed = seed
        self.random = Random(seed)
        self.themes = THEMES[seed % len(THEMES)]
        size = 6 if "data centers" in self.themes else self.random.choice([3, 4])
        self.nodes = [f"n{number + 1}" for number in range(size)]
        self.down: list[str] = []
        self.written: list[str] = []
        self.is_lossy = False

    def story(self) -> Story:
        moves = [self.outage] * 5 + [self.read] * 5 + [self.write] * (2 if "transactions" in self.themes else 7)
        extras = {
            "losses": [self.loss] * 3,
            "transactions": [self.transaction] * 7,
            "tombstones": [self.old_delete] * 4 + [self.compact],
            "repairs": [self.repair] * 2,
            "hints": [self.hints] * 2,
        }
        moves += [move for theme in self.themes for move in extras.get(theme, [])]
        actions = [action for move in self.random.choices(moves, k=len(FRUIT)) for action in move()]
        steps = [Step(action, "") for action in actions + self.ending()]
        title = f"Seed {self.seed}: {', '.join(self.themes)}"
        return Story(title, steps, databases=("cassandra",), nodes=len(self.nodes), settings=self.settings())

    def settings(self) -> dict[str, Any]:
        settings: dict[str, Any] = {"gc_grace_us": GRACE_US}
        # A real node measures an outage with a clock that skipped time doesn't move. So the window never ends here.
        settings["hint_window_us"] = 100 * HOUR if "hints" in self.themes else 0
        if "data centers" in self.themes:
            return settings | two_datacenters(self.random.choice([2, 3]))
        return settings | self.random.choice([{}, {}, {}, {}, {"read_repair": "off"}, {"n": 2}])

    def ending(self) -> list[Action]:
        """End all faults, and show what's still hidden in hints and proposals."""
        actions: list[Action] = [commands.Heal()] if self.is_lossy else []
        actions += map(commands.Restart, self.down)
        if "hints" in self.themes:
            actions += self.hints()
        if "transactions" in self.themes:
            actions.append(commands.Read("A", KEY, via="n1", level="SERIAL"))
        return [*actions, commands.Read("A", KEY, via="n1", level="ALL")]

    def node(self) -> str:
        return self.random.choice([node for node in self.nodes if node not in self.down])

    def route(self, *other_levels: str) -> dict[str, Any]:
        return {"via": self.node(), "level": self.random.choice([*LEVELS, *other_levels])}

    def new_value(self) -> str:
        self.written.append(self.random.choice([fruit for fruit in FRUIT if fruit not in self.written]))
        return self.written[-1]

    def outage(self) -> list[Action]:
        if len(self.down) == len(self.nodes) - 1 or (self.down and self.random.random() < 0.7):
            return [commands.Restart(self.down.pop(self.random.randrange(len(self.down))))]
        self.down.append(self.node())
        return [commands.Crash(self.down[-1], announced=True)]

    def loss(self) -> list[Action]:
        self.is_lossy = not self.is_lossy
        if not self.is_lossy:
            return [commands.Heal()]
        writes = (
            ["prepare", "propose", "accept", "commit"] if "transactions" in self.themes else ["put_request", "put_ack"]
        )
        message = self.random.choice([*writes, *writes, "get_request", "repair_request"])
        return [Lose(message, tuple(sorted(self.random.sample(self.nodes, self.random.randint(1, 2)))))]

    def read(self) -> list[Action]:
        serial_levels = ["SERIAL"] * 6 + ["LOCAL_SERIAL"] * 2 if "transactions" in self.themes else []
        return [commands.Read("A", KEY, **self.route(*serial_levels))]

    def write(self) -> list[Action]:
        timestamp_us = self.random.randint(1, 3) if "timestamps" in self.themes else None
        if self.random.random() < 0.2:
            return [commands.Delete("A", KEY, timestamp_us=timestamp_us, **self.route("ANY"))]
        return [commands.Write("A", KEY, self.new_value(), timestamp_us=timestamp_us, **self.route("ANY"))]

    def transaction(self) -> list[Action]:
        expected = self.random.choice([None, *self.written[-2:], *self.written[-1:]])
        serial_level = self.random.choice(["SERIAL", "SERIAL", "LOCAL_SERIAL"])
        route = self.route("ANY", "ANY", "ALL")
        return [commands.CompareAndSet("A", KEY, self.new_value(), expected, serial_level=serial_level, **route)]

    def old_delete(self) -> list[Action]:
        """Delete while a node is down, and let the grace period pass."""
        crash = [] if self.down else self.outage()
        delete = commands.Delete("A", KEY, via=self.node(), level="ONE")
        # A cached proposal doesn't expire. A written story shows that difference.
        evict = [EvictCaches()] if "transactions" in self.themes else []
        return [*crash, delete, commands.SkipTime(GRACE_US + HOUR), *evict, *self.outage()]

    def compact(self) -> list[Action]:
        return [commands.Compact(self.node())]

    def repair(self) -> list[Action]:
        return [commands.Repair(self.node())]

    def hints(self) -> list[Action]:
        return [DeliverHints()]
