"""The jobs that judge an attempt at a challenge."""

from typing import TYPE_CHECKING, Annotated

from msgspec import Meta

from engine.counterexamples import InjectedFault, SearchSpace
from engine.model.outcomes import Refused
from webapp.guarantees.searching import SEARCH_FAULTS_MAX
from webapp.server.jobs import Emit, Job

if TYPE_CHECKING:
    from webapp.challenges.rules import AttackResult, DesignResult


class PlayAttack(Job, frozen=True, forbid_unknown_fields=True):
    """Judge an attempt at a "Break it" challenge."""

    space: SearchSpace
    faults: Annotated[tuple[InjectedFault, ...], Meta(max_length=SEARCH_FAULTS_MAX)]

    def run(self, emit: Emit) -> AttackResult:
        from webapp.challenges.rules import attack

        return attack(self.space, self.faults)


class AssessDesign(Job, frozen=True, forbid_unknown_fields=True):
    """Judge an attempt at the "Build it" challenge with this slug."""

    challenge: str
    design: dict[str, bool | int | str]

    def run(self, emit: Emit) -> DesignResult:
        from webapp.challenges.catalog import BUILD
        from webapp.challenges.rules import judge_design

        challenges = {challenge.slug: challenge for challenge in BUILD}
        if self.challenge not in challenges:
            raise Refused("invalid", "challenge", reason=f"Expected one of {', '.join(challenges)}")
        return judge_design(challenges[self.challenge], self.design)
