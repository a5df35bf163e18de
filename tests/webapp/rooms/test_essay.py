"""Each ``<data>`` element of the essay says what the cluster in its section does."""

from collections.abc import Iterable
from typing import Any

from engine import Scripted
from engine.commands import Configure, Crash, Gossip, Read
from engine.units import MS, SECOND
from tests.support.embedded import Figure, template

ESSAY = template("rooms/essay.html")
READ = Read("B", "x")


def figure_in(section: str, **changes: str) -> Figure:
    return Figure(dict(ESSAY.get_element_by_id(section).find("quorum-scope").attrib) | changes)


def names(nodes: Iterable[str]) -> str:
    *others, last = sorted(nodes)
    return f"{', '.join(others)}{',' * (len(others) > 1)} and {last}" if others else last


def quorum(operation: Any) -> str:
    assert operation.outcome == "ok"
    return names([answer.node for answer in operation.answers if answer.says != "refused"][: operation.needed])


def took(operation: Any) -> str:
    return f"{(operation.responded_us - operation.invoked_us) / MS:g} ms"


def storing(figure: Figure, value: str) -> str:
    return names(record.node for record in figure.all("record").values() if record.value == value)


def check(section: str, figure: Figure, **more: str) -> None:
    cluster, reads = figure.all("cluster")["cluster"], figure.operations("read")
    facts = more | {
        "n": str(cluster.n),
        "w": f"w = {cluster.w}",
        "r": f"r = {cluster.r}",
        "read": reads[-1].value,
        "readers": quorum(reads[-1]),
        "took": took(reads[-1]),
        "first-read": reads[0].value,
        "first-took": took(reads[0]),
    }
    claims = [(data.get("value"), data.text) for data in ESSAY.get_element_by_id(section).iter("data")]
    assert claims == [(name, facts[name]) for name, _ in claims]
    assert more.keys() <= dict(claims).keys()


def test_a_read_outruns_the_write() -> None:
    figure = figure_in("race")
    write, (read,) = figure.operations("write")[-1], figure.operations("read")
    check("race", figure, writers=quorum(write), gap=f"{(read.invoked_us - write.responded_us) / MS:g} ms")
    assert storing(figure, "pear") == quorum(write)


def test_three_replies_are_the_fewest_that_solve_the_task() -> None:
    figure = figure_in("overlap")
    start_us = round(float(figure.options["from"]) * MS) + 1
    tries = [Figure(figure.options, Scripted(start_us, Configure(r=r))) for r in (1, 3, 4)]
    assert [one.is_done for one in (figure, *tries)] == [False, False, True, True]
    check("overlap", tries[1], before=took(figure.operations("read")[0]))


def test_a_node_stays_behind_until_it_gossips() -> None:
    figure = figure_in("missed").then(READ)
    fastest = quorum(figure.operations("read")[0])
    solved = figure.then(Crash(fastest), READ)
    assert (figure.is_done, solved.is_done) == (False, True)
    later = solved.then(READ, wait_us=3600 * SECOND).operations("read")[-1].value
    repaired = figure_in("missed").then(Gossip(), Crash(fastest), READ).operations("read")[-1].value
    check("missed", solved, behind=storing(figure, "apple"), fastest=fastest, later=later, repaired=repaired)


def test_a_sloppy_quorum_misses_and_a_strict_one_fails() -> None:
    figure = figure_in("sloppy")
    first, second = figure.operations("write")
    strict = figure_in("sloppy", settings="sloppy=false").then(READ).operations("write")[-1]
    check("sloppy", figure, replicas=names(first.asked), writers=quorum(second), strict=strict.outcome.upper())
    assert storing(figure_in("sloppy", to="28"), "pear") == names(first.asked)


def test_reads_go_back_in_time_unless_they_write_back() -> None:
    inverted, repaired = figure_in("inversion"), figure_in("write-back")
    check("inversion", inverted, copies=storing(inverted, "pear"))
    check("write-back", repaired, before=took(inverted.operations("read")[0]))
    for figure, verdict in ((inverted, "violated"), (repaired, "ok")):
        assert figure.operations("write")[-1].outcome == "pending"
        assert quorum(figure.operations("read")[-1]) == "n1 and n3"
        assert figure.all("verdict")["verdict"].word == verdict
