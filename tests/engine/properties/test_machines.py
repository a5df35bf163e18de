"""What's guaranteed under all faults, and with which settings."""

from hypothesis import settings
from hypothesis import strategies as st
from hypothesis.stateful import invariant, rule

from engine.checks import converged
from engine.model.commands import AddNode, Configure, Gossip, Promote, RemoveNode
from engine.model.outcomes import Refused
from tests.judge import disks
from tests.judge.observations import observe
from tests.support.state_machine import ClusterMachine, places

short_timeouts = st.sampled_from([5_000, 200_000])
gossips = {
    "gossip_every_us": st.sampled_from([0, 7_000]),
    "catch_up_on_restart": st.booleans(),
    "gossip_mode": st.sampled_from(["pull", "push", "push_pull"]),
    "gossip_fanout": st.integers(1, 3),
    "gossip_digest": st.sampled_from(["versions", "merkle"]),
}
latencies = st.sampled_from(["EVEN", "LNKD-DISK", "LNKD-SSD", "UNIFORM"])


class StrictQuorums(ClusterMachine):
    """Every history is linearizable if quorums overlap, writes ask for versions first, and reads write back."""

    keys = "x"
    begins_with = st.sampled_from([(3, 2, 2), (5, 3, 3), (4, 2, 3), (4, 3, 2), (5, 5, 1), (3, 1, 3)]).flatmap(
        lambda quorum: st.builds(
            Configure,
            strategy=st.sampled_from(["client", "coordinator", "cassandra"]),
            n=st.just(quorum[0]),
            w=st.just(quorum[1]),
            r=st.just(quorum[2]),
            versions=st.just("ask"),
            read_repair=st.just("blocking"),
            write_to=st.sampled_from(["all", "exact"]),
            read_from=st.sampled_from(["all", "exact"]),
            retries=st.integers(0, 2),
            timeout_us=short_timeouts,
            latency=latencies,
            **gossips,
        )
    )

    @invariant()
    def is_linearizable(self) -> None:
        if hasattr(self, "sim"):
            self.observe()
            assert self.monitor.verdict.word == "ok", (self.monitor.verdict, self.start, self.trace)

    def teardown(self) -> None:
        if hasattr(self, "sim"):
            self.quiet()
            self.wait(2_000)
            self.is_linearizable()


class ChangingReplicas(StrictQuorums):
    """Histories stay linearizable while nodes join and leave, and while n, w, and r change together."""

    nodes = 6

    @rule()
    def add(self) -> None:
        if len(self.state("node")) < 9:
            self.do(AddNode())

    @rule(place=places)
    def remove(self, place: int) -> None:
        node = self.node(place)
        # Removing a node that's down would lose its disk.
        if self.state("node")[node].status == "up":
            self.do(RemoveNode(node))

    @rule(quorum=st.sampled_from([(3, 2, 2), (5, 3, 3), (4, 2, 3), (4, 3, 2), (2, 2, 1), (1, 1, 1)]))
    def replicate(self, quorum: tuple[int, int, int]) -> None:
        n, w, r = quorum
        if self.sim.snapshot()[0].fields.n != n:
            self.do(Configure(n=n, w=w, r=r))


class AnyQuorums(ClusterMachine):
    """With any settings, all replicas agree after the faults end and gossip runs.

    No acknowledged write is lost while fewer than w disks are.
    """

    loses_disks = True
    own_quorums = True
    begins_with = st.integers(1, 5).flatmap(
        lambda n: st.builds(
            Configure,
            strategy=st.sampled_from(["client", "coordinator", "cassandra"]),
            n=st.just(n),
            w=st.integers(1, n),
            r=st.integers(1, n),
            versions=st.sampled_from(["counter", "ask", "clock", "vector"]),
            read_repair=st.sampled_from(["off", "async", "blocking"]),
            write_to=st.sampled_from(["all", "exact"]),
            read_from=st.sampled_from(["all", "exact", "one"]),
            sloppy=st.booleans(),
            suspect_after_us=st.just(3_000),
            handoff_every_us=st.just(20_000),
            retries=st.integers(0, 2),
            timeout_us=short_timeouts,
            latency=latencies,
            **gossips,
        )
    )

    def teardown(self) -> None:
        if not hasattr(self, "sim"):
            return
        w = min(self.sim.snapshot()[0].fields.w, self.smallest_w)
        self.quiet()
        # Let the coordinators and hints finish first, then gossip.
        self.wait(2_000)
        self.do(Configure(gossip_every_us=5_000, gossip_fanout=2))
        self.wait(1_000)
        self.observe()
        story = (self.start, self.trace)
        snapshot = self.sim.snapshot()
        verdict = converged(snapshot, self.sim.replicas_of)
        assert verdict.word == "ok", (verdict, story)
        assert not [change for change in snapshot if change.kind == "hint"], story
        if self.disks_lost < w:
            for key in observe(self.changes).values():
                if self.start[0].versions == "vector":
                    assert disks.keeps_concurrent_writes(key, self.sim.now_us), story
                else:
                    assert disks.is_durable(key), story


class ComingAndGoing(AnyQuorums):
    """Nodes join and leave, and each key ends up on its replicas and nowhere else.

    A fork that gets the same commands behaves like the original.
    """

    loses_disks = False
    nodes = 6
    begins_with = st.builds(
        Configure,
        strategy=st.sampled_from(["client", "coordinator", "cassandra"]),
        n=st.just(3),
        w=st.integers(1, 3),
        r=st.integers(1, 3),
        versions=st.sampled_from(["counter", "ask", "clock", "vector"]),
        handoff_every_us=st.just(20_000),
        sloppy=st.booleans(),
        suspect_after_us=st.just(3_000),
        latency=latencies,
        vnodes=st.sampled_from([1, 16]),
        **gossips,
    )

    @rule()
    def fork(self) -> None:
        self.forked = self.sim.fork()

    @rule()
    def add(self) -> None:
        if len(self.state("node")) < 9:
            self.do(AddNode())

    @rule(place=places)
    def remove(self, place: int) -> None:
        node = self.node(place)
        # Removing a node that's down would lose its disk.
        if self.state("node")[node].status == "up":
            self.do(RemoveNode(node))

    def teardown(self) -> None:
        super().teardown()
        if hasattr(self, "sim"):
            for change in self.sim.snapshot():
                if change.kind == "record":
                    key, node = change.fields.key, change.fields.node
                    assert node in self.sim.replicas_of(key), (key, node, self.start, self.trace)
            if self.forked is not None:
                self.forked.run_until(self.sim.now_us)
                assert self.forked.digest() == self.sim.digest(), (self.start, self.trace)


class OneLeader(ClusterMachine):
    """With an elected leader and majority acks, no acknowledged write is lost."""

    begins_with = st.builds(
        Configure,
        strategy=st.just("leader"),
        w=st.integers(3, 5),
        failover_us=st.sampled_from([20_000, 50_000]),
        retries=st.integers(0, 2),
        timeout_us=short_timeouts,
        latency=latencies,
    )

    def teardown(self) -> None:
        if not hasattr(self, "sim"):
            return
        self.quiet()
        self.wait(3_000)
        self.observe()
        story = (self.start, self.trace)
        snapshot = self.sim.snapshot()
        assert [state.role for state in self.state("node").values()].count("leader") == 1, story
        verdict = converged(snapshot, self.sim.replicas_of)
        assert verdict.word == "ok", (verdict, story)
        assert all(map(disks.is_durable, observe(self.changes).values())), story


class PromotedLeaders(ClusterMachine):
    """Promoting leaders by hand can lose writes, but all nodes agree once a leader has reached them."""

    loses_disks = True
    begins_with = st.builds(
        Configure, strategy=st.just("leader"), w=st.integers(1, 5), timeout_us=short_timeouts, latency=latencies
    )

    @rule(place=places)
    def promote(self, place: int) -> None:
        self.do(Promote(self.node(place)))

    def can_lead(self, node: str) -> bool:
        try:
            self.sim.check(Promote(node))
        except Refused as refused:
            return refused.code != "lost_its_log"
        return True

    def teardown(self) -> None:
        if not hasattr(self, "sim"):
            return
        self.quiet()
        self.wait(1_000)
        # Prefer a node that wasn't the first leader. If it lost its log and another didn't, it can't be promoted.
        candidate = next(node for node in ("n3", *self.state("node")) if self.can_lead(node))
        # A promotion with an outdated term fails. The next one uses a later term.
        for _ in range(8):
            self.do(Promote(candidate))
            self.wait(1_000)
        assert self.state("node")[candidate].role == "leader", (candidate, self.start, self.trace)
        self.do(Gossip())
        self.wait(1_000)
        self.observe()
        verdict = converged(self.sim.snapshot(), self.sim.replicas_of)
        assert verdict.word == "ok", (verdict, self.start, self.trace)


# A run takes a hundred times as long as an example of most other tests.
few = settings(max_examples=settings.default.max_examples // 15)
TestStrictQuorums = StrictQuorums.TestCase
TestStrictQuorums.settings = few
TestChangingReplicas = ChangingReplicas.TestCase
TestChangingReplicas.settings = few
TestAnyQuorums = AnyQuorums.TestCase
TestAnyQuorums.settings = few
TestComingAndGoing = ComingAndGoing.TestCase
TestComingAndGoing.settings = few
TestOneLeader = OneLeader.TestCase
TestOneLeader.settings = few
TestPromotedLeaders = PromotedLeaders.TestCase
TestPromotedLeaders.settings = few
