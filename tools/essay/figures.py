"""Every branch of every figure. Each claim of a caption, or of the text around it, is an assertion here.

A ``Clip`` records a run. Its ``say`` sets the caption, ``switch`` crashes or restarts nodes, ``miss`` writes while some
are down, and ``branch`` continues in a copy. A move is what the reader clicks, and ``next`` has the clips for each.
Ada (A) writes, and Ben (B) reads.
"""

from collections.abc import Callable
from functools import cache, partial
from itertools import combinations, count, pairwise, product
from typing import Any

from engine.model.changes import CoordinationState, MessageState, NodeState, OperationState
from engine.model.commands import Configure, Crash, Gossip, Hold, Promote, Read, Restart, RestartAll, Slow, Write
from engine.model.units import HOUR, MS
from tools.essay.clips import GAP_US, KEY, Button, Clip, Figure, explore

FRUIT = ("apple", "plum", "mango", "pear")
SIDES = {"left": ("n1", "n2", "n3"), "right": ("n3", "n4", "n5")}
# The pace of a clip that has two operations, and of one with several rounds of gossip messages.
QUICK_MS = 450

Plays = dict[str, Callable[[Clip], Clip]]


def apple(**settings: Any) -> Clip:
    """Return a cluster in which every node has apple."""
    clip = Clip(**settings)
    return clip.write("apple", settings.get("w", 3)).settle()


def nodes_with(clip: Clip, value: str) -> list[str]:
    return [node for node, stored in zip(clip.nodes, clip.values, strict=True) if stored == value]


def last_write(clip: Clip) -> OperationState:
    return [operation for operation in clip.states(OperationState).values() if operation.client == "A"][-1]


def overlap(clip: Clip) -> list[str]:
    """Return the nodes in the quorums of both the last write and the last read."""
    return sorted({*clip.quorum(last_write(clip))} & {*clip.quorum()})


def next_fruit(clip: Clip) -> str | None:
    """Return the value to write after the newest one on any node, or None if there's none left."""
    newest = max(map(str, clip.values), key=FRUIT.index)
    return dict(pairwise(FRUIT)).get(newest)


def write_button(clip: Clip, is_primary: bool = True) -> list[Button]:
    fruit = next_fruit(clip)
    return [Button("write", "write", {"value": fruit}, is_primary)] if fruit else []


def opening() -> Figure:
    """The reader crashes a node, which misses a write. After its restart, Ben reads the old value from it."""

    def crash(clip: Clip, node: str) -> Clip:
        clip.switch(node).say("opening.down", node=node, value="plum").pause().write("plum")
        assert clip.result == ("ok", "plum") and len(clip.quorum()) == 2
        clip.say("opening.saved", node=node, value="plum").settle()
        clip.next = {node: [restart(clip.branch(), node)]}
        return clip.offer(Button(node, "restart", {"node": node}, is_primary=True))

    def restart(clip: Clip, node: str) -> Clip:
        clip.switch(node).say("opening.back", node=node).pause().read()
        while clip.result == ("ok", "plum"):
            clip.say("opening.checks", value="plum").pause().read()
        assert clip.result == ("stale", "apple") and clip.quorum() == [node] and not clip.down
        return clip.say("opening.stale", value="plum", other="apple").offer(Button("#start", "why", is_primary=True))

    # With this seed, Ben first asks n1, then n3, and then n2. So he soon finds the node that was down.
    for seed in count(1):
        start = apple(nodes=3, seed=seed, w=2, r=1, read_from="one").still("opening.start", value="apple")
        tried = start.branch()
        if [tried.read().quorum() for _ in start.nodes] == [["n1"], ["n3"], ["n2"]]:
            break
    start.next = {node: [crash(start.branch(), node)] for node in start.nodes}
    return Figure(start.offer(Button("n3", "crash", is_primary=True)), ("n3", "n3"), hides_late=True)


def leader() -> Figure:
    """Once the leader has crashed, writes fail until the reader promotes n2."""

    def is_stuck(clip: Clip) -> bool:
        return bool(clip.down) and clip.states(NodeState)["n2"].role != "leader"

    def write(clip: Clip) -> Clip:
        value = str(next_fruit(clip))
        stuck = is_stuck(clip)
        via = "n2" if clip.down and not stuck else "n1"
        clip.say("leader.tries" if stuck else "leader.sends", value=value).operate(Write("A", KEY, value, via=via))
        assert clip.result == ("fail" if stuck else "ok", value)
        if stuck:
            return clip.say("leader.fails")
        assert len(nodes_with(clip.settle(), value)) == 5 - len(clip.down)
        return clip.say("leader.reopened" if clip.down else "leader.saved", value=clip.shown)

    def moves(clip: Clip) -> Plays:
        has_failed = last_write(clip).outcome == "fail"
        can_promote = is_stuck(clip) and (has_failed or not next_fruit(clip))
        buttons = write_button(clip, is_primary=not can_promote)
        plays: Plays = {"write": write} if next_fruit(clip) else {}
        if can_promote:
            buttons.append(Button("promote", "promote", is_primary=True))
            plays["promote"] = lambda branch: branch.say("leader.promoted").do(Promote("n2"))
        if not clip.down:
            caption = "leader.down" if next_fruit(clip) else "leader.down_at_end"
            plays["n1"] = lambda branch: branch.switch("n1").say(caption)
        clip.offer(*buttons)
        return plays

    start = Clip(strategy="leader", w=1).operate(Write("A", KEY, "apple", via="n1")).still("leader.start")
    explore(start, moves, lambda clip: (clip.values, clip.down, is_stuck(clip), last_write(clip).outcome))
    return Figure(start, ("n1", "write"), clients="A", hides_late=True)


def write() -> Figure:
    """A write is OK after three of five acknowledgments, with or without n1."""

    def play(clip: Clip) -> Clip:
        value = str(next_fruit(clip))
        clip.say("write.sends", value=value).write(value)
        assert clip.result == ("ok", value) and len(clip.last.answers) - len(clip.down) == 3
        return clip.say("write.without" if clip.down else "write.ok", nodes=clip.quorum(), value=value)

    def switch(clip: Clip) -> Clip:
        on_n1, newest = clip.switch("n1").values[:2]
        if clip.down:
            return clip.say("write.down", value=on_n1)
        return clip.say("write.back" if on_n1 == newest else "write.behind", value=on_n1)

    def moves(clip: Clip) -> Plays:
        clip.offer(*write_button(clip))
        return {"n1": switch, "write": play} if next_fruit(clip) else {"n1": switch}

    start = explore(
        apple().still("write.start"), moves, lambda clip: (clip.values, clip.down, clip.quorum(last_write(clip)))
    )
    return Figure(start, ("n1", "write"), clients="A")


def versions() -> Figure:
    """The reader guesses what Ben reads. The highest version wins, although two replies have an older one."""
    start = apple().write("berry").settle().miss("mango", "n4", "n5").switch("n1", "n2").still("versions.start")
    assert start.values[2:] == ["mango", "berry", "berry"]
    for guess in ("berry", "mango"):
        clip = start.branch().say("versions.asks").read()
        assert clip.result == ("ok", "mango")
        start.next[guess] = [clip.say(f"versions.{guess}", value=clip.shown).settle()]
    start.offer(*(Button(guess, "pack", {"value": guess}) for guess in start.next))
    return Figure(start, ("mango",), clients="B", hides_versions=True)


def gossip() -> Figure:
    """Two nodes have missed a write. Waiting doesn't help, but two rounds of gossip do. Then n5 asks on restart."""

    def asked(clip: Clip) -> dict[str, str]:
        """Return the peer that each node has asked."""
        messages = [change.fields for change in clip.changes if isinstance(change.fields, MessageState)]
        return {message.source: message.target for message in messages if message.type == "gossip_digest"}

    def wait(clip: Clip) -> Clip:
        before = clip.values
        assert clip.wait(HOUR).values == before
        return clip.say("gossip.hour", nodes=nodes_with(clip, "apple"), count=len(nodes_with(clip, "apple")))

    def spread(clip: Clip) -> Clip:
        clip.say("gossip.asks").do(Gossip()).settle(1400)
        return clip.say("gossip.unlucky" if "apple" in clip.values else "gossip.agree", value="plum v2")

    def miss_again(clip: Clip) -> Clip:
        clip.do(Configure(catch_up_on_restart=True)).switch("n5").write("mango").settle()
        assert nodes_with(clip, "plum") == clip.down == ["n5"]
        # Ada isn't on this stage.
        clip.operation = ""
        return clip.say("gossip.down", value="mango v3")

    def restart(clip: Clip) -> Clip:
        clip.say("gossip.back").do(Restart("n5"))
        assert [message.target for message in clip.states(MessageState).values()] == clip.nodes[:4]
        assert nodes_with(clip, "plum") == ["n5"]
        assert nodes_with(clip.settle(1400), "mango") == clip.nodes
        return clip.say("gossip.caught_up", value="mango v3")

    def moves(clip: Clip) -> Plays:
        if clip.down:
            clip.offer(Button("n5", "restart", {"node": "n5"}, is_primary=True))
            return {"n5": restart}
        if "mango" in clip.values:
            return {}
        if "apple" not in clip.values:
            clip.offer(Button("catch_up", "catch_up", is_primary=True))
            return {"catch_up": miss_again}
        clip.offer(Button("hour", "hour"), Button("gossip", "gossip", is_primary=True))
        return {"hour": wait, "gossip": spread}

    # With this seed, n4 catches up in the first round, and n5 is unlucky: it asks n4.
    for seed in count(1):
        start = apple(seed=seed).miss("plum", "n4", "n5").still("gossip.start", value="plum v2")
        first = spread(start.branch())
        if (asked(first)["n4"], asked(first)["n5"]) == ("n2", "n4") and asked(spread(first.branch()))["n5"] == "n3":
            break
    assert nodes_with(first, "apple") == ["n5"] and not nodes_with(spread(first.branch()), "apple")
    return Figure(explore(start, moves, lambda clip: clip.values), ("gossip",), clients="")


def read() -> Figure:
    """Two nodes have missed a write. A read from one node can be stale, but a read from any majority is fresh."""

    def ask_one(clip: Clip) -> Clip:
        clip.say("read.asks_one").operate(Read("B", KEY, read_from="one"))
        (node,) = clip.quorum()
        assert clip.result == (("stale", "apple") if node in ("n4", "n5") else ("ok", "plum"))
        return clip.say(f"read.{clip.result[0]}", value=clip.shown, node=node)

    def ask_majority(nodes: str) -> Clip:
        clip = start.branch().say("asks").read([f"n{number}" for number in nodes])
        assert clip.result == ("ok", "plum") and overlap(clip)
        return clip.say("read.majority", value=clip.shown, nodes=overlap(clip), count=len(overlap(clip))).settle()

    # With this seed, five reads in a row ask five different nodes, and the second one is stale.
    for seed in count(1):
        start = apple(seed=seed).miss("plum", "n4", "n5").still("read.start")
        singles = [start]
        asked_nodes: list[str] = []
        while len(asked_nodes) < 5:
            singles.append(ask_one(singles[-1].branch()))
            (node,) = singles[-1].quorum()
            if node in asked_nodes:
                break
            asked_nodes.append(node)
        is_stale = [node in ("n4", "n5") for node in asked_nodes]
        if len(asked_nodes) == 5 and is_stale[:2] == [False, True]:
            break
    majorities = ("345", "145", "123", "245", "234", "125", "134", "235", "124", "135")
    start.next = {"one": singles[1:], "majority": [ask_majority(nodes) for nodes in majorities]}
    start.offer(Button("one", "one"), Button("majority", "majority"))
    return Figure(start, ("majority",), has_quorums=True, lists_reads=True, is_menu=True)


def numbers() -> Figure:
    """For each n, w, and r, a write and a read whose quorums overlap as little as possible."""

    def worst_case(n: int, w: int, r: int) -> Clip:
        clip = Clip(nodes=n, w=w, r=r).write("apple", n).settle()
        clip.miss("plum", *clip.nodes[w:]).read(clip.nodes[-r:])
        assert clip.result == (("ok", "plum") if w + r > n else ("stale", "apple"))
        assert len(overlap(clip)) == max(0, w + r - n)
        spare = n - max(w, r)
        if w + r <= n:
            kind = "miss"
        elif spare:
            kind = "meet"
        elif w == r == n:
            kind = "both"
        else:
            kind = "reads" if r == n else "writes"
        return clip.still(f"numbers.{kind}", is_marked=True, n=n, w=w, r=r, count=spare)

    sizes = ((n, w, r) for n in range(3, 8) for w, r in product(range(1, n + 1), repeat=2))
    clips = {f"{n} {w} {r}": [worst_case(n, w, r)] for n, w, r in sizes}
    (start,) = clips["5 3 2"]
    start.next = clips
    return Figure(start, (), has_quorums=True, is_menu=True)


def fanout() -> Figure:
    """The same write in three ways: from the client, through a coordinator, and through one that crashes."""
    start = apple().still("fanout.start")
    direct = start.branch().say("fanout.five").write("plum").say("fanout.direct").settle()
    ready = Clip(strategy="coordinator", timeout_us=6 * MS).operate(Write("A", KEY, "apple", via="n3"))
    ready.still("fanout.start")
    command = Write("A", KEY, "plum", via="n3")
    # n3 gets the request after 1 ms. At that moment, n4 and n5 are slow.
    via = ready.branch().say("fanout.one").start(command).wait(MS - 2 * GAP_US + 5)
    via.do(Slow("n4", 2), Slow("n5", 2)).do(Slow("n4", 1), Slow("n5", 1)).until(lambda: via.last.outcome != "pending")
    (coordination,) = (state for state in via.states(CoordinationState).values() if state.value == "plum")
    assert sorted(answer.node for answer in coordination.answers[:3]) == ["n1", "n2", "n3"]
    via.say("fanout.via").settle()
    crash = ready.branch().say("fanout.one").start(command).wait(2400).do(Crash("n3"))
    crash.say("fanout.crashes").until(lambda: crash.last.outcome != "pending", 200).say("fanout.unknown", value="plum")
    assert [clip.result[0] for clip in (direct, via, crash)] == ["ok", "ok", "unknown"]
    assert {*crash.values} == {"plum"}
    assert [(clip.last.responded_us or 0) - clip.last.invoked_us for clip in (direct, via)] == [2 * MS, 4 * MS]
    start.next = {"client": [direct], "coordinator": [via], "coordinator_crashes": [crash]}
    return Figure(start.offer(*(Button(move, move) for move in start.next)), ("coordinator",), "A", is_menu=True)


def outage() -> Figure:
    """A write and a read for each set of nodes that are down. Both work with up to two."""

    def write_and_read(down: frozenset[str]) -> Clip:
        clip = start.branch().switch(*sorted(down)).say("outage.plays", count=len(down)).pause(300)
        up = [node for node in clip.nodes if node not in down]
        write_outcome, _ = clip.write("plum", 3, QUICK_MS).result
        read_outcome, value = clip.settle(QUICK_MS).read(up[-3:], QUICK_MS).result
        if len(down) <= 2:
            assert write_outcome == read_outcome == "ok"
            assert value == "plum" and len(nodes_with(clip, "plum")) >= 3
            code = "outage.works"
        else:
            assert write_outcome == read_outcome == "fail"
            code = "outage.fails"
        return clip.say(code, down=len(down), value="plum").settle(QUICK_MS)

    start = apple().still("outage.start")
    choices = (frozenset(down) for size in range(6) for down in combinations(start.nodes, size))
    clips_by_down = {down: write_and_read(down) for down in choices}
    for down, clip in [*clips_by_down.items(), (frozenset[str](), start)]:
        clip.next = {node: [clips_by_down[down ^ {node}]] for node in start.nodes}
    return Figure(start, ("n1", "n4"))


def failed() -> Figure:
    """A write fails, but reaches two nodes. A later read returns its value anyway."""
    start = apple().switch("n3", "n4", "n5").still("failed.start")
    fails = start.branch().say("write.sends", value="plum").write("plum").say("failed.fails").settle()
    assert fails.result == ("fail", "plum") and nodes_with(fails, "plum") == ["n1", "n2"]
    for guess in ("apple", "plum"):
        clip = fails.branch().do(RestartAll()).say("asks").pause(700).read(("n2", "n3", "n4"))
        assert clip.result == ("ok", "plum") and clip.quorum() == ["n2", "n3", "n4"]
        fails.next[guess] = [clip.say(f"failed.{guess}", value=clip.shown).settle()]
    later = fails.branch().do(RestartAll()).read(SIDES["right"])
    assert later.result == ("ok", "apple")
    for _ in range(10):
        later.do(Gossip()).settle()
    assert {*later.values} == {"plum"}
    start.next = {"write": [fails.offer(*(Button(guess, "guess", {"value": guess}) for guess in fails.next))]}
    return Figure(start.offer(*write_button(start)), ("write", "plum"), has_quorums=True)


def hold(clip: Clip, is_held: Callable[[MessageState], bool]) -> Clip:
    """Let messages travel a quarter of their way, and then hold those that match."""
    messages = clip.wait(MS // 4).states(MessageState).items()
    return clip.do(*(Hold(name) for name, message in messages if message.fate == "in_flight" and is_held(message)))


def partial_write(read_repair: str) -> Clip:
    """Return a cluster in which Ada's write has reached n1, and her other messages are held."""
    clip = hold(
        apple(read_repair=read_repair).start(Write("A", KEY, "plum")), lambda message: message.target != "n1"
    ).settle()
    assert nodes_with(clip, "plum") == ["n1"] and last_write(clip).outcome == "pending"
    return clip


def two_reads(name: str, read_repair: str) -> Figure:
    """Ben reads from either majority while a write has only reached n1. Without read repair, he can go back in time."""

    def reads(clip: Clip) -> list[OperationState]:
        return [operation for operation in clip.states(OperationState).values() if operation.client == "B"]

    def has_seen_plum(clip: Clip) -> bool:
        return any(operation.value == "plum" for operation in reads(clip))

    def play(clip: Clip, side: str) -> Clip:
        before = nodes_with(clip, "plum")
        had_seen = has_seen_plum(clip)
        clip.say("asks").start(Read("B", KEY), SIDES[side])
        clip.until(lambda: clip.last.outcome != "pending" or clip.last.round > 1)
        if clip.last.outcome == "pending":
            clip.say("repair.repairs").until(lambda: clip.last.outcome != "pending")
        outcome, value = clip.result
        assert (outcome == "back") == (name == "backward" and had_seen and side == "right")
        assert outcome != "back" or clip.verdict == "new_old_inversion"
        assert name == "backward" or value == "apple" or len(nodes_with(clip, "plum")) >= 3
        assert (value == "apple") == (not {*before} & {*SIDES[side]})
        if outcome == "back":
            kind = "back"
        elif had_seen and name == "repair":
            kind = "again"
        else:
            kind = value
        repaired = [node for node in nodes_with(clip, "plum") if node in SIDES[side] and node not in before]
        return clip.say(f"{name}.{kind}", value=clip.shown, other="plum v2", nodes=repaired)

    def moves(clip: Clip) -> Plays:
        is_next = {"left": not has_seen_plum(clip), "right": has_seen_plum(clip) and len(reads(clip)) == 1}
        clip.offer(*(Button(side, "side", {"nodes": ", ".join(SIDES[side])}, is_next[side]) for side in SIDES))
        return {side: partial(play, side=side) for side in SIDES}

    def look(clip: Clip) -> object:
        return (
            clip.values,
            has_seen_plum(clip),
            [(operation.value, clip.quorum(operation)) for operation in reads(clip)[-1:]],
        )

    start = explore(partial_write(read_repair).still(f"{name}.start"), moves, look)
    return Figure(start, ("left", "right"), has_quorums=True, lists_reads=True)


def check_text() -> None:
    """Check the claims that have no figure."""
    # A repair in the background leaves a gap.
    clip = hold(partial_write("async").read(SIDES["left"]), lambda message: message.type == "repair_request")
    assert clip.read(SIDES["right"]).result == ("back", "apple")

    # With blocking read repair, the first reader of a failed write finishes it.
    clip = apple(read_repair="blocking").switch("n3", "n4", "n5").write("plum").settle().do(RestartAll())
    assert last_write(clip).outcome == "fail" and len(nodes_with(clip.read(SIDES["left"]), "plum")) >= 3

    # Both clients see the last cake, and both sell it.
    clip = apple(read_repair="blocking").do(Read("A", KEY), Read("B", KEY)).settle()
    clip.do(Write("A", KEY, "sold"), Write("B", KEY, "gone")).settle()
    results = [(operation.outcome, operation.value) for operation in clip.states(OperationState).values()]
    assert results[1:] == [("ok", "apple"), ("ok", "apple"), ("ok", "sold"), ("ok", "gone")]


@cache
def figures() -> dict[str, Figure]:
    """Return all figures by their names in templates/essay/essay.html."""
    check_text()
    by_name = {
        make.__name__: make() for make in (opening, leader, write, versions, gossip, read, numbers, fanout, outage)
    }
    reads = {name: two_reads(name, repair) for name, repair in (("backward", "off"), ("repair", "blocking"))}
    return by_name | {"failed": failed()} | reads


def first_file() -> str:
    """Return the figure that comes with the page."""
    return figures()["opening"].encode() + "\n"


def second_file() -> str:
    """Return all other figures."""
    entries = [f'"{name}":{figure.encode()}' for name, figure in figures().items() if name != "opening"]
    return "{" + ",\n".join(entries) + "}\n"
