"""A protocol with w but no r. The first node says OK when w nodes have a write, and the last one answers reads."""

from quorumscope import protocol


class Replicate(protocol.Message, frozen=True):
    pass


class Replicated(protocol.Message, frozen=True):
    pass


class Replica(protocol.Role):
    def __init__(self, host):
        super().__init__(host)
        self.waiting = {}

    @protocol.handles(protocol.ClientRequest)
    def on_request(self, client, request):
        if not request.writes:
            self.out.send(client, request.reply(self.host.storage.records.get(request.key, ())))
        elif request.operation not in self.waiting:
            records = (request.record(protocol.Version(self.out.now_us + 1, self.host.id)),)
            self.waiting[request.operation] = client, request.reply(records), set()
            for node in self.host.members:
                self.out.send(node, Replicate(operation=request.operation, key=request.key, records=records))

    @protocol.handles(Replicate)
    def on_replicate(self, primary, message):
        self.host.store(message.key, message.records)
        self.out.send(primary, Replicated(operation=message.operation, key=message.key))

    @protocol.handles(Replicated)
    def on_replicated(self, node, message):
        client, reply, holders = self.waiting[message.operation]
        holders.add(node)
        if len(holders) == self.host.settings.w:
            self.out.send(client, reply)


class Asker(protocol.ClientRPC):
    def nodes_for(self, request):
        return [self.host.members[0 if request.type.writes else -1]]


@protocol.register_protocol
class PrimaryBackup(protocol.Protocol):
    name = "primary_backup"
    settings = (*protocol.Protocol.settings, "w")

    def node_roles(self, node):
        return (Replica(node),)

    def client_role(self, client):
        return Asker(client)
