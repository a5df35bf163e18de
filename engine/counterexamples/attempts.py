"""Try the ways to break a guarantee that its protocol knows.

A search takes exponentially longer with each fault, and a stale read takes r of them. These plans take one run each.
A plan is only a guess: it counts if its run breaks the guarantee, and it keeps only the faults that it needs for that.
"""

import math
from collections.abc import Iterable, Iterator, Sequence
from functools import partial
from typing import NamedTuple, Protocol, Self

from engine.cluster import first_settings, protocol_of
from engine.counterexamples.trial import Counterexample
from engine.model.changes import Change, CoordinationState, MessageState
from engine.model.guarantees import Attempt, Guarantee
from engine.model.operations import writes
from engine.model.plans import Plan
from engine.model.scenario import Scenario
from engine.protocols.quorum.messages import GetRequest, PutRequest

# Elections, and requests that go to random replicas, only work in some attempts. Stop trying after this much effort.
EFFORT_MAX = 150_000
SHRINK_EFFORT_MAX = 30_000


class KnownViolation(NamedTuple):
    """A confirmed run of a plan.

    Attributes:
        simpler_faults_max: A run of the search replaces it if that has no more faults than this.
        improving_effort_max: How long to look for such a run, in the unit of ``Trial.effort``.
    """

    counterexample: Counterexample
    fault_count: int
    simpler_faults_max: int
    improving_effort_max: int


class Guess(Protocol):
    """The run of a plan. It can be played again ``without`` one of its ``planned`` faults."""

    @property
    def planned(self) -> Sequence[object]: ...
    @property
    def is_violation(self) -> bool: ...
    @property
    def fault_count(self) -> int: ...
    @property
    def effort(self) -> int: ...
    def without(self, fault: object) -> Self: ...


class PlanPlayer[Run: Guess]:
    """Plays plans in a cluster. Attempts have a ``number``, from 1. ``Attempt`` describes replicas and recipients.

    Attributes:
        effort: The events or changes of all its runs so far.
    """

    def __init__(self, cluster: Scenario) -> None:
        self.cluster = cluster
        self.effort = 0

    def replicas(self, number: int) -> tuple[str, ...]:
        raise NotImplementedError

    def recipients(self, number: int, plan: Plan, kind: str, operation: str) -> list[str]:
        raise NotImplementedError

    def play(self, number: int, plan: Plan) -> Iterator[Run]:
        """Yield the runs of a plan. There are none if it can't be played, or would only repeat an earlier run."""
        raise NotImplementedError

    def best_run(self, name: Guarantee, reason: str, caveat: str | None = None) -> Run | None:
        """Return the violation with the fewest faults, from the first attempt that has any."""
        settings = first_settings(self.cluster)
        guarantees = protocol_of(settings).guarantees
        number = 0
        while guarantees and self.effort < EFFORT_MAX:
            number += 1
            replicas = self.replicas(number)
            recipients = partial(self.recipients, number)
            attempt = Attempt(name, reason, caveat, settings, self.cluster.clients, replicas, number, recipients)
            runs = []
            for plan in guarantees.known_violations(attempt):
                for run in self.play(number, plan):
                    self.effort += run.effort
                    runs.append(run)
            if not runs:
                break
            violations = [self._shrunk(run) for run in runs if run.is_violation]
            if violations:
                return min(violations, key=lambda run: run.fault_count)
        return None

    def _shrunk(self, run: Run) -> Run:
        """Leave out one fault after another, until the run needs all the remaining ones or the effort is used up."""
        untried = list(run.planned)
        needed: list[object] = []
        effort_max = self.effort + SHRINK_EFFORT_MAX
        while untried and self.effort < effort_max:
            fault = untried.pop()
            shorter_run = run.without(fault)
            self.effort += shorter_run.effort
            if not shorter_run.is_violation:
                needed.append(fault)
                continue
            run = shorter_run
            # Without this fault, the others may no longer be needed.
            untried = needed + untried
            needed = []
        return run


def recipients_in(changes: Iterable[Change], kind: str, operation: str) -> list[str]:
    """Return the nodes that an operation sends a type of request to, in the order in which their replies arrive.

    Its coordinator comes first, without a message.
    """
    itself = []
    messages = []
    for change in changes:
        state = change.fields
        if isinstance(state, MessageState) and state.operation == operation:
            messages.append(state)
        elif isinstance(state, CoordinationState) and state.operation == operation and state.node in state.asked:
            # A write only gets in round 0, in which it asks for versions.
            request = PutRequest if writes(state.type) and state.round > 0 else GetRequest
            if request.type == kind:
                itself = [state.node]

    # A node replies in the moment when the request arrives.
    arrivals_us = {(reply.source, reply.sent_us): reply.due_us for reply in messages if reply.role == "reply"}
    requests = [message for message in messages if message.type == kind]
    requests.sort(key=lambda request: arrivals_us.get((request.target, request.due_us), math.inf))
    return list(dict.fromkeys(itself + [request.target for request in requests]))
