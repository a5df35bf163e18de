"""Add or remove a node of a cluster with a leader, by joint consensus (Ongaro and Ousterhout 2014, section 6).

During the change, writes and elections need a quorum of the old members and a quorum of the new ones. The change is
done when both have confirmed that they still follow the leader, and have its log. Unlike in Raft, the members aren't
an entry of the log: all nodes learn about a change at the same moment, as if from a configuration service.
"""

from typing import TYPE_CHECKING

from engine.cluster.actor import Role, Timer
from engine.settings import Settings, majority

if TYPE_CHECKING:
    from engine.cluster.replica import Replica


class ConfirmationDue(Timer, frozen=True, gc=False):
    """Time to ask the followers again. A new ``plan`` makes this timer void."""

    plan: int


class Reconfiguration(Role):
    """The leader's part in a change of members."""

    host: "Replica"

    def __init__(self, host: "Replica") -> None:
        super().__init__(host)
        self._epoch = 0
        self._confirmed: tuple[str, ...] = ()
        self._plan = 0

    @property
    def _is_needed(self) -> bool:
        return len(self.host.placements) > 1 and self.host.leadership.role == "leader"

    def configured(self, before: Settings) -> None:
        if self._is_needed and self._epoch != self.host.placements[-1].epoch:
            self.begin()
            self.host.leadership.tell_all()

    def begin(self) -> None:
        """Start to collect confirmations, because the leader or the change is new."""
        self._epoch, self._confirmed = self.host.placements[-1].epoch, (self.host.id,)
        self._plan += 1
        if self._is_needed:
            self.out.wake_after(self.host.settings.handoff_every_us, ConfirmationDue(self._plan))

    def confirm(self, node: str, epoch: int) -> None:
        """Count a follower that has taken the whole log, if the leader sent it during this change."""
        if epoch == self._epoch and node not in self._confirmed:
            self._confirmed += (node,)

    @property
    def is_done(self) -> bool:
        """Whether the new members can do without the old ones: enough of them have the log, including the new node."""
        if not self._is_needed or self._epoch != self.host.placements[-1].epoch:
            return False
        old, new = self.host.placements
        have_old, have_new = (sum(node in self._confirmed for node in one.members) for one in (old, new))
        return (
            have_old >= majority(old.n)
            and have_new >= max(majority(new.n), new.w)
            and all(node in self._confirmed or node in old.members for node in new.members)
        )

    def expects(self, timer: ConfirmationDue) -> bool:
        return timer.plan == self._plan and self._is_needed

    def on_confirmation_due(self, timer: ConfirmationDue) -> None:
        self.host.leadership.tell_all()
        self.out.wake_after(self.host.settings.handoff_every_us, timer)

    timers = {ConfirmationDue: on_confirmation_due}  # noqa: RUF012
