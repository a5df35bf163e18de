"""What a client can do on its own for read-your-writes and monotonic reads: the setting ``session``.

Source: Terry et al., "Session Guarantees for Weakly Consistent Replicated Data" (PDIS 1994). With ``version``, a client
remembers what it has written and read, and only accepts a server that has it, or fails (sections 4 and 5). The paper
does that for all keys together, and this does it for each key. A ``sticky`` client only keeps reading from the same
replica. That replica can still lack the client's write, and the next one can be behind it, so this guarantees nothing.

If a version is lost, after a failover or a purge, a session's reads fail until the key has a higher one.

A sticky client's *home* is the replica that it reads a key from. A read's ``at_least`` has the newest records that its
session knows.
"""

from collections.abc import Sequence

from msgspec import structs

from engine.cluster import Client, ClientReply, ClientRole, ClientRPC, Invocation, Request
from engine.model.commands import OperationCommand, Options
from engine.model.guarantees import LOST_DISKS, Need, Rule
from engine.model.operations import TOMBSTONE, reads
from engine.model.values import Siblings

SESSION_NEEDS = {
    "session": Need(
        "Each client remembers the highest version that it has written or read, and accepts no lower one. Its read"
        " fails if no replica that it reaches has that version.",
        lambda s: s.session == "version",
    )
}


def session_rules(strategies: tuple[str, ...], *needs: str) -> tuple[Rule, ...]:
    """Return the rows for sessions. The client does the checking, so it doesn't matter what the nodes do."""
    faults = (*LOST_DISKS, "promotions" if "leader" in strategies else "broken_rules")
    return (
        Rule("monotonic_reads", strategies, ("session", *needs), faults),
        Rule("read_your_writes", strategies, ("session", *needs), faults),
    )


def is_too_old(found: Siblings, at_least: Siblings, both: Siblings) -> bool:
    """Return True if a session can't accept what a read found. ``both`` is that, merged with what it knows.

    Finding nothing is as good as finding a tombstone, which the replicas may have purged.
    """
    if both == found:
        return False
    return bool(found) or any(record.value != TOMBSTONE for record in at_least)


class SessionClient(ClientRole):
    """A client with a session. It always remembers its versions, so that they count as soon as the setting is on."""

    def __init__(self, host: Client) -> None:
        super().__init__(host)
        # By key: the newest records that it has written or read, and the replica that its sticky reads go to.
        self._newest: dict[str, Siblings] = {}
        self._homes: dict[str, str] = {}

    def take_over(self, previous: ClientRole) -> None:
        if isinstance(previous, SessionClient):
            self._newest = previous._newest
            self._homes = previous._homes

    @staticmethod
    def merged(stored: Siblings, new: Siblings) -> Siblings:
        """Return what remains of these records, as on a node."""
        if not stored or not new:
            return stored or new
        return new if new[-1].version > stored[-1].version else stored

    def options(self, command: OperationCommand) -> Options:
        options = command.options
        if self.host.settings.session != "version" or not reads(command.kind):
            return options
        return structs.replace(options, at_least=self._newest.get(command.key))

    def homes_for(self, read: Invocation) -> Sequence[str]:
        """Return the nodes that a sticky client can keep to."""
        return self.host.placements[0].replicas(read.key)

    def home(self, read: Invocation) -> str:
        """Return the replica that a sticky client keeps to. The first one is random."""
        homes = self.homes_for(read)
        if self._homes.get(read.key) not in homes:
            self._homes[read.key] = self.out.choose(homes, "home")
        return self._homes[read.key]

    def ended(self, operation: Invocation, records: Siblings, answered: Sequence[str]) -> None:
        """Remember what an operation wrote or read. If a sticky read got no answer from its replica, switch."""
        is_ok = operation.code == "quorum_reached"
        if is_ok:
            self._remember(operation, records)
        if operation.settings.session == "sticky" and operation.type.reads:
            self._update_home(operation, answered if is_ok else ())

    def _remember(self, operation: Invocation, records: Siblings) -> None:
        """Add the records of a successful operation to the newest ones that this session knows."""
        known = self._newest.get(operation.key, ())
        newest = self._newest[operation.key] = self.merged(known, records)
        if newest != known:
            return
        wrote_value = any(record.write == operation.id and record.value != TOMBSTONE for record in records)
        if wrote_value and all(record.value == TOMBSTONE for record in known):
            # The write ranks below an earlier tombstone, so the counter has started over. From now on, a read must not
            # return that tombstone, or nothing.
            tombstone = known[-1].version
            just_above = structs.replace(tombstone, tie=(*tombstone.tie, 0))
            self._newest[operation.key] = (structs.replace(records[-1], version=just_above),)

    def _update_home(self, read: Invocation, responders: Sequence[str]) -> None:
        """Keep the sticky replica if it has served a read. Otherwise, switch to one that has, or to the next one."""
        before = self._homes.get(read.key)
        homes = self.homes_for(read)
        working_homes = [node for node in responders if node in homes]
        if before in working_homes:
            return

        if working_homes:
            home = working_homes[0]
        elif before in homes:
            home = homes[(homes.index(before) + 1) % len(homes)]
        else:
            home = homes[0]
        self._homes[read.key] = home
        if before and before != home:
            self.out.note("session_switches", client=self.host.id, operation=read.id, node=home, before=before)


class SessionRPC(SessionClient, ClientRPC):
    """A client with a session that sends each operation to one node. If the answer is too old, it asks another."""

    def homes_for(self, read: Invocation) -> Sequence[str]:
        """Return the nodes that the client may ask. If some of them are replicas of the key, return only those."""
        assert isinstance(read, Request)
        nodes = self.nodes_for(read)
        replicas = super().homes_for(read)
        allowed_replicas = [node for node in nodes if node in replicas]
        return allowed_replicas or nodes or replicas

    def first_node(self, request: Request) -> str:
        is_sticky = request.settings.session == "sticky" and request.type.reads
        return self.home(request) if is_sticky else super().first_node(request)

    def on_client_reply(self, node: str, reply: ClientReply) -> None:
        """Accept a reply, unless it's older than what the session has seen. In that case, ask another node."""
        request = self.requests.get(reply.operation)
        if request is None or not self._is_too_old(reply, request.options.at_least):
            super().on_client_reply(node, reply)
            return
        if node != request.via:
            return  # The client has already moved on.

        request.add_answer(node, self.out.now_us, 1, "value", reply.records)
        self.note("session_rejects", request, node=node)
        if other := self._another(request):
            self.send(request, other)
        else:
            self.conclude(request, "too_old")

    def _is_too_old(self, reply: ClientReply, at_least: Siblings | None) -> bool:
        if not at_least or reply.code != "quorum_reached":
            return False
        return is_too_old(reply.records, at_least, self.merged(reply.records, at_least))

    def conclude(self, request: Request, code: str) -> None:
        """Conclude an operation, and update the session. If a reply was rejected, that's why it ran out of nodes."""
        if code == self.all_refused and any(answer.reply_kind == "value" for answer in request.answers):
            code = "too_old"
        request.code = code
        self.ended(request, request.records, (request.replied_by,))
        super().conclude(request, code)
