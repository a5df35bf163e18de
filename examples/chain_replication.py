"""Chain replication (van Renesse and Schneider, OSDI 2004), as a protocol for Quorumscope.

    quorumscope serve --protocol examples/chain_replication.py

The nodes form a chain. A write enters at the head, passes through every node, and is OK when the tail has it. Reads ask
only the tail, so they never see a write that some node lacks. The paper's master, which takes a failed node out of the
chain, is left out: writes wait until the node is back. Wipe the tail's disk to see what else the master is for.
"""

from quorumscope import MS
from quorumscope.protocol import (
    ClientReply,
    ClientRequest,
    ClientRPC,
    Message,
    Protocol,
    Role,
    Setting,
    Storage,
    Timer,
    Version,
    handles,
    register_protocol,
)

RESEND = Setting(
    "resend_us",
    default=50 * MS,
    min=2 * MS,
    max=100 * MS,
    label="Resend after (ms)",
    help="If the tail hasn't acknowledged a write by then, a node passes it on again.",
)


class Update(Message):
    """A write on its way to the tail. Every message can have an ``operation``, a ``key``, and ``records``."""

    client: str


class UpdateAck(Message):
    """The tail has the write. This goes back up the chain."""

    leg = "A"


class ResendDue(Timer):
    """Time to check whether the tail has acknowledged a write."""

    operation: str


class ChainStorage(Storage):
    def clear(self):
        super().clear()
        # By operation: the updates that the tail hasn't acknowledged, and the records that the head has numbered.
        self.unacknowledged = {}
        self.numbered = {}


class ChainNode(Role):
    def neighbor(self, step):
        """Return the next node (1) or the previous one (-1), or None at that end of the chain."""
        place = self.host.members.index(self.host.id) + step
        return self.host.members[place] if 0 <= place < len(self.host.members) else None

    def describe(self):
        if not self.neighbor(1):
            return {"role": "tail"}
        return {"role": "middle" if self.neighbor(-1) else "head"}

    def start(self):
        for update in self.host.storage.unacknowledged.values():
            self.forward(update)

    @handles(ClientRequest)
    def on_request(self, client, request):
        storage = self.host.storage
        stored = storage.records.get(request.key, ())
        if not request.writes:
            self.out.send(client, request.reply(stored))
        else:
            # A retry keeps its version. With a new one, it could replace a later write.
            version = Version(stored[0].version.counter + 1 if stored else 1, self.host.id)
            record = storage.numbered.setdefault(request.operation, request.record(version))
            self.on_update(None, Update(client, operation=request.operation, key=request.key, records=(record,)))

    @handles(Update)
    def on_update(self, source, update):
        storage = self.host.storage
        key = update.key
        # Messages can overtake each other, so an older update may arrive later.
        if key not in storage.records or storage.records[key][0].version < update.records[0].version:
            self.host.store(key, update.records)
        if not self.neighbor(1):
            self.out.note("chain_commits", node=self.host.id, key=key, counter=update.records[0].version.counter)
            self.out.send(update.client, ClientReply(operation=update.operation, key=key, records=update.records))
            self.on_ack(None, UpdateAck(operation=update.operation, key=key))
        elif update.operation not in storage.unacknowledged:
            storage.unacknowledged[update.operation] = update
            self.forward(update)

    def forward(self, update):
        self.out.note("chain_forwards", node=self.host.id, key=update.key, next=self.neighbor(1))
        self.out.send(self.neighbor(1), update)
        self.out.wake_after(self.host.settings.own[RESEND.name], ResendDue(update.operation))

    @handles(UpdateAck)
    def on_ack(self, source, ack):
        self.host.storage.unacknowledged.pop(ack.operation, None)
        if self.neighbor(-1):
            self.out.send(self.neighbor(-1), ack)

    def expects(self, timer):
        return timer.operation in self.host.storage.unacknowledged

    @handles(ResendDue)
    def on_resend_due(self, timer):
        self.forward(self.host.storage.unacknowledged[timer.operation])


class ChainClient(ClientRPC):
    def nodes_for(self, request):
        return [self.host.members[0 if request.writes else -1]]


@register_protocol
class ChainReplication(Protocol):
    name = "chain"
    storage = ChainStorage
    own_settings = (RESEND,)
    words = {
        "setting.strategy.is_chain": "chain replication",
        "setting.strategy.chain": "Writes pass from the head through every node to the tail. Reads ask the tail.",
        "message.update": "write, on its way to the tail",
        "message.update_ack": "the tail has the write",
        "note.chain_forwards": "{node} passes the write of {key} on to {next}.",
        "note.chain_commits": "The tail {node} has v{counter} of {key}, so it answers the client.",
    }

    def node_roles(self, node):
        return (ChainNode(node),)

    def client_role(self, client):
        return ChainClient(client)
