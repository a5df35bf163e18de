"""Explore every order in which operations can start and messages can arrive. Time never advances, so no timer fires.

This is only for clients that contact all replicas themselves, because a state doesn't include random numbers.
"""

from collections import Counter
from collections.abc import Hashable, Iterator

from msgspec import UNSET, Struct, structs

from engine import Scenario, Simulation
from engine.checks import Operation, from_changes, linearizable
from engine.counterexamples.space import Program
from engine.model.changes import Change
from engine.model.commands import Command, Configure, Deliver

STATE = (
    "A state is the memory and disk of every node and client (an operation's answers as a set), the messages in flight"
    " without their IDs, each operation's result, and which operations had ended when it started."
)
# These refer back to the actor, or never change.
_IGNORED = {"host", "settings", "placements"}
_UNORDERED = {"answers", "yes", "no"}


class Explored(Struct):
    """``stuck`` counts the states in which an operation could only continue after a timeout."""

    states: int = 0
    stuck: int = 0
    violation: str | None = None


def _frozen(part: object) -> Hashable:
    if part is None or part is UNSET or isinstance(part, str | int | float):
        return part
    if isinstance(part, dict):
        return frozenset((key, _frozen(value)) for key, value in part.items())
    if isinstance(part, set | frozenset):
        return frozenset(part)
    if isinstance(part, list | tuple):
        return tuple(map(_frozen, part))
    fields = structs.asdict(part) if isinstance(part, Struct) else part.__getstate__()
    return tuple(
        frozenset(value) if name in _UNORDERED else _frozen(value)
        for name, value in fields.items()
        if name not in _IGNORED
    )


class _State(Struct):
    """A cluster, the operations that haven't started, and the step at which each of the others started and ended."""

    sim: Simulation
    waiting: Program
    actors: dict[str, Hashable]
    started: dict[str, int] = {}
    ended: dict[str, int] = {}
    step: int = 0

    def moves(self) -> Iterator[tuple[str, Command]]:
        """Yield what can happen next, with the only actor that it changes."""
        cluster = self.sim._cluster
        for message in cluster.network.in_flight.values():
            yield message.target, Deliver(message.id)
        for client, operation in {operation.client: operation for operation in reversed(self.waiting)}.items():
            if not cluster.clients[client].driver.pending:
                yield client, operation

    def after(self, actor: str, command: Command) -> _State:
        sim, step, waiting, started = self.sim.fork(), self.step + 1, list(self.waiting), dict(self.started)
        sim.apply(command)
        if command in waiting:
            waiting.remove(command)
            started[f"op{len(started) + 1}"] = step
        ended = {name: step for name in started if sim.get("operation", name).outcome != "pending"} | self.ended
        actors = self.actors | {actor: _frozen(sim._cluster.actors[actor])}
        return _State(sim, tuple(waiting), actors, started, ended, step)

    def history(self) -> list[Operation]:
        operations = from_changes(
            Change(0, "operation", name, self.sim.get("operation", name)) for name in self.started
        )
        return [structs.replace(op, start_us=self.started[op.id], end_us=self.ended.get(op.id)) for op in operations]

    def key(self) -> Hashable:
        messages = Counter(
            (message.source, message.target, message.body) for message in self.sim._cluster.network.in_flight.values()
        )
        order = frozenset((a, b) for a, end in self.ended.items() for b, start in self.started.items() if end < start)
        results = tuple((op.id, op.client, op.value) for op in self.history())
        return tuple(self.actors.values()), frozenset(messages.items()), self.waiting, order, results


def explore(nodes: int, settings: Configure, operations: Program) -> Explored:
    """Check linearizability in every reachable state. Clients run concurrently, each with its operations in order."""
    sim = Simulation(Scenario(name="orders", title="", claim="", nodes=nodes, settings=settings), seed=1)
    stack = [_State(sim, operations, {name: _frozen(actor) for name, actor in sim._cluster.actors.items()})]
    seen = {stack[0].key()}
    stuck = 0
    while stack:
        state = stack.pop()
        if (verdict := linearizable(state.history())).word != "ok":
            return Explored(len(seen), stuck, verdict.kind)
        moves = list(state.moves())
        stuck += not moves and len(state.ended) < len(operations)
        for move in moves:
            following = state.after(*move)
            if (key := following.key()) not in seen:
                seen.add(key)
                stack.append(following)
    return Explored(len(seen), stuck)
