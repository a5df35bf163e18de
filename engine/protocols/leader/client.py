"""The client of a cluster with a single leader."""

from engine.cluster import Client, ClientReply, ClientRequest, Request
from engine.protocols.sessions import SessionRPC

# About as many round trips fit into the sandbox's timeout.
APPENDS_MAX = 3


class LeaderClient(SessionRPC):
    """A client that remembers who leads. A follower tells it, if it asks the wrong node."""

    all_refused = "no_leader"

    def __init__(self, host: Client, leader: str | None) -> None:
        super().__init__(host)
        self._leader = leader

    def first_node(self, request: Request) -> str:
        if not self.may_ask_anyone(request) and self._leader in self.host.members:
            return self._leader
        return super().first_node(request)

    def is_bound(self, request: Request) -> bool:
        """Return False: a retry may go to another node, because any leader would find the write in its log."""
        return False

    def may_ask_anyone(self, request: Request) -> bool:
        return request.type.reads and (request.settings.follower_reads or request.asks_one)

    def rounds_max(self, request: Request) -> int:
        """Allow for a follower whose log doesn't fit, as after a failover. The leader then sends it earlier entries."""
        needs_followers = request.writes or request.settings.confirmed_reads
        return APPENDS_MAX if needs_followers else 0

    def on_client_reply(self, node: str, reply: ClientReply) -> None:
        request = self.requests.get(reply.operation)
        if request is None:
            return
        if reply.code != "not_leader":
            if not self.may_ask_anyone(request):
                self._leader = node
            super().on_client_reply(node, reply)
        elif node == request.via:  # Otherwise, it's a copy, and the client has already moved on.
            self._redirect(request, node, reply.leader)

    def _redirect(self, request: Request, node: str, leader: str | None) -> None:
        """Ask the leader that a node has named. Give up if it knows none, or if that one was already tried."""
        if leader is None:
            self.note("no_leader_known", request, node=node)
        else:
            self.note("redirected", request, node=node, leader=leader)
        if leader is not None and leader not in request.tried:
            self._leader = leader
            self.send(request, leader)
        else:
            self._leader = None
            self.conclude(request, "no_answer" if request.may_have_begun else "no_leader")

    def on_refusal(self, node: str, refused: ClientRequest) -> None:
        """Forget the leader if it's down, and try another node."""
        request = self.requests.get(refused.operation)
        if request and refused.attempt == request.attempt and node == request.via == self._leader:
            self._leader = None
        super().on_refusal(node, refused)
