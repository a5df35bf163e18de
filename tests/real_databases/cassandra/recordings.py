"""Random stories with the results of one real run, and whether the engine agrees with them.

A coordinator can often choose which replicas it asks, and a recording only has one choice. So *some* seed must give the
whole recording, and *every* seed must give the steps before the first choice that matters.
"""

from pathlib import Path

import msgspec

from engine.model.commands import CompareAndSet, Configure, Delete, Heal, Read
from engine.model.settings import named
from tests.real_databases.simulated import surprises
from tests.real_databases.stories import Action, Lose, Step, Story

RECORDINGS = Path(__file__).with_name("recordings.tsv")
SEEDS_MAX = 3000


def as_text(story: Story) -> str:
    """Return a line with the title, nodes, and settings, then one with each command and result, and an empty one."""
    rows = [(story.title, str(story.nodes), _json(Configure(**story.settings)))]
    rows += [(_json(step.command), step.real("cassandra")) for step in story.steps]
    return "".join("\t".join(row) + "\n" for row in rows) + "\n"


def _json(command: Action) -> str:
    return msgspec.json.encode(command).decode()


def read_recordings(path: Path = RECORDINGS) -> list[Story]:
    stories = []
    for text in path.read_text(encoding="utf-8").strip().split("\n\n"):
        (title, nodes, configure), *rows = (line.split("\t") for line in text.splitlines())
        steps = [Step(msgspec.json.decode(command, type=Action), result) for command, result in rows]
        settings = named(msgspec.json.decode(configure, type=Configure))
        stories.append(Story(title, steps, databases=("cassandra",), nodes=int(nodes), settings=settings))
    return stories


def disagreement(story: Story, seeds_min: int, seeds_max: int = SEEDS_MAX) -> str | None:
    """Say where the engine differs from a recording, or return None. It tries at least ``seeds_min`` seeds."""
    forced = forced_steps(story)
    whole = (len(story.steps), "")
    furthest = (0, "")
    for seed in range(1, seeds_max + 1):
        index, surprise = next(surprises("cassandra", story, seed), whole)
        if index < forced:
            return f"Step {index + 1} leaves no choice, but with seed {seed}, {surprise}"
        furthest = max(furthest, (index, surprise))
        if furthest == whole and seed >= seeds_min:
            return None
    return f"No seed gets past step {furthest[0] + 1}: {furthest[1]}"


def forced_steps(story: Story) -> int:
    """Return how many steps come before the first one that may have two results. This doesn't ask the engine."""
    datacenters = story.settings.get("datacenters", ())
    nodes = [f"n{number + 1}" for number in range(story.nodes)]
    replicas = [node for place in datacenters for node in place.nodes[: place.n]] or nodes[: story.settings.get("n", 3)]
    disks = dict.fromkeys(nodes, "-")
    losses: list[Lose] = []
    deletes = 0
    # Disks don't show what a replica has accepted, or the timestamp of a value that was proposed twice.
    has_missed_paxos = False

    for index, step in enumerate(story.steps):
        command = step.command
        if isinstance(command, Read | CompareAndSet):
            level = command.options.serial_level or command.level
            local = next((place.nodes for place in datacenters if command.via in place.nodes), nodes)
            counted = [node for node in replicas if node in local or not level.startswith("LOCAL")]
            live = [node for node in counted if disks[node] != "."]
            copies = {disks[node] for node in live}
            are_alike = len(copies) == 1 and not has_missed_paxos and (copies != {"∅"} or deletes == 1)
            is_harmless = are_alike and not _depends_on_losses(level, losses)
            if _has_choice(command.via, level, len(counted), live) and not is_harmless:
                return index
            has_missed_paxos |= level.endswith("SERIAL") and (bool(losses) or live != replicas)
        elif isinstance(command, Lose | Heal):
            losses = [*losses, command] if isinstance(command, Lose) else []
        deletes += isinstance(command, Delete)
        disks = dict(zip(nodes, step.real("cassandra").split(": ")[-1].split(), strict=True))
    return len(story.steps)


def _has_choice(coordinator: str, level: str, copies: int, live: list[str]) -> bool:
    """Return True if more replicas are up than a read needs, and it needs more than the coordinator's own."""
    needed = {"ONE": 1, "LOCAL_ONE": 1, "TWO": 2, "THREE": 3, "ALL": copies}.get(level, copies // 2 + 1)
    return len(live) > needed and not (needed == 1 and coordinator in live)


def _depends_on_losses(level: str, losses: list[Lose]) -> bool:
    """Return True if a read may ask more silent replicas than its speculative retry makes up for."""
    silent = {node for loss in losses if loss.message == "get_request" for node in loss.targets}
    return len(silent) > (0 if level == "EACH_QUORUM" else 1)
