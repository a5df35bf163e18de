"""The records that the changes of a counter or a set leave."""

from msgspec import UNSET

from engine.model.commands import AddItem, Clear, Command, Configure, Increment, RemoveItem
from engine.model.datatypes import ITEMS_MAX
from engine.model.units import MS
from tests.support.traces import KEY, TracedCluster, read, write

ADD_APPLE = AddItem("A", KEY, "apple")
ADD_PEAR = AddItem("A", KEY, "pear")
REMOVE_APPLE = RemoveItem("A", KEY, "apple")


def parts_after(datatype: str, merge: str, *commands: Command) -> list[tuple[object, ...]]:
    """Run a command every 5 ms. Return the value, writer, counter, and context of each part."""
    cluster = TracedCluster(nodes=1, datatype=datatype, merge=merge)
    for command in commands:
        cluster.run(3, command, 2)
    return [(part.value, part.version.writer, part.version.counter, part.context) for part in cluster.records("n1")]


def test_each_writer_of_a_counter_keeps_its_own_sum() -> None:
    assert parts_after(
        "counter", "crdt", Increment("A", KEY, 5), Increment("B", KEY), read(), Increment("A", KEY, -2)
    ) == [("1", "B", 1, (("B", 1),)), ("3", "A", 2, (("A", 2),))]


def test_a_whole_number_adds_to_what_its_client_knows() -> None:
    increments = Increment("A", KEY, 5), Increment("B", KEY), Increment("A", KEY, -2)
    assert parts_after("counter", "siblings", *increments) == [("1", "B", 1, ()), ("3", "A", 2, (("A", 1),))]
    assert parts_after("counter", "lww", *increments) == [("3", "A", 13000, None)]


def test_a_whole_set_is_rewritten_by_each_change() -> None:
    assert parts_after("set", "siblings", ADD_APPLE, ADD_PEAR) == [("{apple, pear}", "A", 2, (("A", 1),))]
    assert parts_after("set", "lww", ADD_APPLE, ADD_PEAR, REMOVE_APPLE) == [("{pear}", "A", 13000, None)]
    assert parts_after("set", "lww", ADD_APPLE, Clear("A", KEY)) == [("{}", "A", 8000, None)]


def test_a_removal_supersedes_its_own_item_and_a_clear_all_items() -> None:
    assert parts_after("set", "crdt", ADD_APPLE, ADD_PEAR, REMOVE_APPLE) == [
        ("+pear", "A pear", 1, ()),
        ("-apple", "A apple", 2, (("A apple", 1),)),
    ]
    assert parts_after("set", "crdt", ADD_APPLE, ADD_PEAR, Clear("A", KEY)) == [
        ("-", "A *", 1, (("A apple", 1), ("A pear", 1)))
    ]


def test_with_timestamps_a_change_only_supersedes_the_same_change() -> None:
    assert parts_after("set", "timestamps", ADD_APPLE, ADD_APPLE, RemoveItem("A", KEY, "apple", timestamp_us=7)) == [
        ("-apple", "A -apple", 7, (("A -apple", 7),)),
        ("+apple", "A +apple", 8000, (("A +apple", 8000),)),
    ]


def test_notes_name_the_change_and_only_a_read_shows_parts() -> None:
    cluster = TracedCluster(nodes=1, datatype="set")
    assert cluster.trace(Clear("A", KEY), 2, ADD_APPLE, 2, read(), 2, only="write_ok read_ok") == [
        "2 write_ok client=A key=f value=-* counter=1 needed=1 merged=yes",
        "4 write_ok client=A key=f value=+apple counter=1 needed=1 merged=yes",
        "6 read_ok client=A key=f value={apple} counter=1 needed=1 winner=n1 merged=yes",
    ]
    assert cluster.state("operation", "op2").parts is UNSET
    assert [part.value for part in cluster.state("operation", "op3").parts] == ["-", "+apple"]


def test_a_set_has_a_limit_of_items_even_after_a_switch() -> None:
    cluster = TracedCluster(nodes=1, datatype="set").run(
        Clear("A", KEY), *(AddItem("A", KEY, f"item{number}") for number in range(ITEMS_MAX))
    )
    cluster.run(Configure(strategy="coordinator"))
    assert cluster.refusal(REMOVE_APPLE) == ("too_many_items", "value", {"max": 12})
    for command in (AddItem("A", KEY, "item0"), AddItem("A", "other", "apple"), Clear("A", KEY)):
        assert cluster.refusal(command) is None


def test_a_timestamp_is_refused_if_nothing_would_use_it() -> None:
    refusal = ("no_timestamps", "timestamp_us", {})
    assert TracedCluster(merge="timestamps").refusal(write("apple", timestamp_us=0)) == refusal
    assert TracedCluster(datatype="set").refusal(Clear("A", KEY, timestamp_us=5)) == refusal


def test_a_part_names_its_operation_and_each_key_has_its_own_timestamps() -> None:
    for merge_mode in ("lww", "timestamps"):
        cluster = TracedCluster(datatype="set", merge=merge_mode).run(5, AddItem("A", "other", "apple"), ADD_APPLE, 5)
        (part,) = cluster.records("n1")
        assert (part.write, part.version.counter) == ("op2", 5 * MS)
