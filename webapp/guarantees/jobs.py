"""The slow work of "Show me"."""

from typing import TYPE_CHECKING

from engine.counterexamples import Claim
from engine.model.changes import ClusterState
from engine.model.guarantees import Guarantee
from webapp.guarantees.searching import SearchProgress
from webapp.server.jobs import Emit, Job

if TYPE_CHECKING:
    from webapp.guarantees.counterexamples import Demonstration


class BreakGuarantee(Job, frozen=True):
    """Show how a row of the guarantees card fails with these settings, and how to fix it."""

    guarantee: Guarantee
    settings: ClusterState
    caveat: str | None = None
    scenario: str = ""

    def run(self, emit: Emit[SearchProgress]) -> Demonstration:
        # Without a server, every import delays the first picture.
        from webapp.guarantees.counterexamples import break_guarantee
        from webapp.guarantees.remedies import database_of

        claim = Claim(self.guarantee, self.settings, self.caveat)
        return break_guarantee(claim, emit, database_of(self.scenario, self.settings))
