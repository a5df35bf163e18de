"""How many replicas a level needs, and where."""

from msgspec import structs

from engine.cluster import Placement
from engine.model.datacenters import lay_out
from engine.model.values import Level
from engine.protocols.levels import (
    LevelTally,
    block_for,
    can_be_left_out,
    counted,
    homes,
    level_quorums,
    quorums_of,
    shared,
    spare,
)
from engine.protocols.tally import Quorum
from tests.support.traces import KEY, MOVING_KEY, settings_of

PLACES = lay_out({"east": 3, "west": 2, "empty": 0}, nodes=(3, 3, 1))
NODES = ("n1", "n2", "n3", "n4", "n5")


def test_each_level_has_its_number_of_answers() -> None:
    anywhere: dict[Level, int] = {"ANY": 1, "ONE": 1, "TWO": 2, "THREE": 3, "QUORUM": 3, "SERIAL": 3, "ALL": 5}
    for level, needed in anywhere.items():
        assert block_for(level, 5, PLACES, "west") == {None: needed}
    assert block_for("LOCAL_ONE", 5, PLACES, "west") == {"west": 1}
    assert block_for("LOCAL_QUORUM", 5, PLACES, "east") == {"east": 2}
    assert block_for("EACH_QUORUM", 5, PLACES, "east") == {"east": 2, "west": 2}
    assert block_for("EACH_QUORUM", 5, (), None) == block_for("LOCAL_QUORUM", 5, (), None) == {None: 3}


def test_a_pending_replica_raises_the_quorum_of_its_data_center_except_for_any() -> None:
    assert quorums_of("EACH_QUORUM", NODES, PLACES, "east", pending=("n6",), down=("n1",)) == (
        Quorum(("n2", "n3"), needed=2),
        Quorum(("n4", "n5", "n6"), needed=3),
    )
    assert quorums_of("ANY", NODES, PLACES, "east", pending=("n6",)) == (Quorum((*NODES, "n6"), 1),)


def test_while_n_changes_a_write_needs_the_larger_quorum_and_a_read_the_old_one() -> None:
    three = Placement(NODES, vnodes=16, n=3, w=1, r=1)
    five = structs.replace(three, n=5)
    for placements in ((three, five), (five, three)):
        assert level_quorums("QUORUM", KEY, placements, None, ("n1",), writes=True) == (Quorum(NODES[1:], 4),)
    assert level_quorums("QUORUM", KEY, (three, five), None, (), writes=False) == (Quorum(NODES[:3], 2),)


def test_a_joining_node_counts_in_its_data_center() -> None:
    old = Placement(NODES[:3], vnodes=16, n=3, w=1, r=1, datacenters=lay_out({"east": 3}))
    new = structs.replace(old, members=NODES[:4], datacenters=lay_out({"east": 3}, nodes=(4,)))
    assert level_quorums("LOCAL_QUORUM", MOVING_KEY, (old, new), "east", (), writes=True) == (
        Quorum(("n1", "n3", "n2", "n4"), needed=3),
    )


def test_two_levels_share_the_replicas_that_do_not_fit_side_by_side() -> None:
    settings = settings_of(copies=(3, 3))
    assert shared(settings, "QUORUM", "QUORUM") == shared(settings, "EACH_QUORUM", "QUORUM") == 2
    assert shared(settings, "EACH_QUORUM", "LOCAL_QUORUM") == shared(settings, "ALL", "ONE") == 1
    assert shared(settings, "LOCAL_QUORUM", "LOCAL_QUORUM") == shared(settings, "ANY", "ALL") == 0
    assert shared(settings, "LOCAL_QUORUM", "LOCAL_QUORUM", ["dc2"]) == 1
    assert shared(settings_of(copies=(1, 1)), "LOCAL_ONE", "LOCAL_ONE") == 0


def test_a_level_can_spare_as_many_replicas_as_in_the_worst_home_of_a_client() -> None:
    settings = settings_of(copies=(5, 3))
    assert (spare(settings, "QUORUM"), spare(settings, "LOCAL_QUORUM")) == (3, 1)
    assert spare(settings, "LOCAL_QUORUM", settings.datacenters[:1]) == 2
    assert spare(settings_of(nodes=2), "THREE") == -1
    assert [home.name for home in homes(settings_of(copies=(0, 1, 0, 0), sizes=(1, 1, 1, 1)))] == ["dc1", "dc2", "dc4"]


def test_extra_answers_in_one_data_center_do_not_make_up_for_another() -> None:
    tally = LevelTally((Quorum(NODES[:3], 2), Quorum(NODES[3:], 1)))
    for node in ("n3", "n1", "n2"):
        tally.count(node, positive=True)
    assert (counted(tally), tally.have, tally.needed) == (("n3", "n1"), 2, 3)


def test_a_majority_can_only_leave_out_a_small_data_center() -> None:
    settings = settings_of(copies=(2, 1, 0), sizes=(2, 1, 1))
    assert [can_be_left_out(datacenter, settings) for datacenter in settings.datacenters] == [False, True, False]
