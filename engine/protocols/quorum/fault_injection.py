"""Make a replica break the rules on purpose, to show why it has them."""

from engine.cluster import Message
from engine.commands import Mistake
from engine.protocols.quorum.messages import GetReply, GetRequest, PutAck, PutRequest, RoundMessage
from engine.protocols.quorum.rebalancing import Rebalancing
from engine.protocols.quorum.storage import Replica

MISTAKES: dict[Mistake, type[Message]] = {"skip_write": PutRequest, "overwrite": PutRequest, "hide_record": GetRequest}


def mishandle(node: Replica, source: str, request: Message, mistake: Mistake) -> None:
    """Answer a request for a record against the rules."""
    assert isinstance(request, RoundMessage)
    operation, key, number = request.operation, request.key, request.round
    node.out.note(mistake, node=node.id)
    if mistake == "hide_record":
        node.out.send(source, GetReply(operation=operation, key=key, round=number, epoch=node.placements[0].epoch))
        return
    if mistake == "overwrite":
        node.storage.records.pop(key, None)
        node.role(Rebalancing).store(key, request.records)
    node.out.send(source, PutAck(operation=operation, key=key, records=request.records, round=number))
