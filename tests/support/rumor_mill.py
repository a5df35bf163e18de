"""A learner's first protocol: it has no words, and a value can set off one of its bugs."""

import sys

import quorumscope as qs
from quorumscope import protocol


class SpreadRumor(protocol.Message, frozen=True):
    pass


class NeverHandled(protocol.Message, frozen=True):
    pass


class Alarm(protocol.Timer, frozen=True):
    pass


class Peer(protocol.Role):
    def describe(self):
        return {"role": "eager_peer"}

    def expects(self, timer):
        raise NotImplementedError

    @protocol.handles(protocol.ClientRequest)
    def on_request(self, client, request):
        records = self.host.storage.records.get(request.key, ())
        if request.writes:
            self.go_wrong(request.value)
            records = (request.record(protocol.Version(self.out.now_us + 1, self.host.id)),)
            self.host.store(request.key, records)
            self.out.note("rumor_starts", node=self.host.id, key=request.key, after_us=1500)
            for node in self.host.members:
                self.out.send(node, SpreadRumor(operation=request.operation, key=request.key, records=records))
        elif request.key == "invented":
            records = (protocol.Record("ghost", protocol.Version(7, "no one"), "no write"),)
        self.out.send(client, request.reply(records))

    @protocol.handles(SpreadRumor)
    def on_rumor(self, _source, rumor):
        self.host.store(rumor.key, rumor.records)

    def go_wrong(self, value):
        match value:
            case "raise":
                raise KeyError("a secret")
            case "exit":
                sys.exit(1)
            case "unhandled":
                self.out.send("n1", NeverHandled())
            case "not json":
                self.out.note("odd", node=self)
            case "no records":
                self.out.send("n1", SpreadRumor(key="x", records=("apple",)))
            case "timer":
                self.out.wake_after(qs.MS, Alarm())

    @protocol.handles(Alarm)
    def on_alarm(self, timer):
        pass


class Asker(protocol.ClientRPC):
    def nodes_for(self, request):
        if request.value == "client":
            raise KeyError("a secret")
        return self.host.members


@protocol.register_protocol
class RumorMill(protocol.Protocol):
    name = "rumor_mill"

    def node_roles(self, node):
        return (Peer(node),)

    def client_role(self, client):
        return Asker(client)
