"""Counting answers, with one quorum or two, and with fallbacks."""

from engine.protocols.tally import Quorum, Tally

OLD_QUORUM = Quorum(("n1", "n2", "n3"), 2)
NEW_QUORUM = Quorum(("n2", "n3", "n4"), 2)


def after(tally: Tally, yes: str = "", no: str = "") -> tuple[int, int, str]:
    """Count the answers of these nodes. Return what the tally has, what it needs, and its verdict."""
    for node in (*yes.split(), *no.split()):
        assert tally.count(node, positive=node in yes)
    return tally.have, tally.needed, tally.verdict


def test_a_quorum_is_open_until_it_is_reached_or_has_lost_too_many() -> None:
    assert after(Tally((OLD_QUORUM,))) == (0, 2, "open")
    assert after(Tally((OLD_QUORUM,)), yes="n1", no="n2") == (1, 2, "open")
    assert after(Tally((OLD_QUORUM,)), yes="n1 n3", no="n2") == (2, 2, "reached")
    assert after(Tally((OLD_QUORUM,)), no="n1 n2") == (0, 2, "impossible")
    assert after(Tally((Quorum(("n1",), 1),))) == (0, 1, "open")
    assert after(Tally((Quorum(("n1",), 2),))) == (0, 2, "impossible")


def test_only_the_first_answer_of_a_replica_that_was_asked_counts() -> None:
    tally = Tally((OLD_QUORUM,), asked=("n1", "n2", "n4"))
    after(tally, yes="n1", no="n2")
    assert [tally.count(node, positive=True) for node in ("n1", "n2", "n3")] == [False] * 3
    assert (tally.silent, tally.complete) == (("n4",), False)
    assert after(tally, yes="n4") == (1, 2, "open")
    assert tally.complete


def test_of_two_quorums_the_one_that_lacks_more_decides() -> None:
    tally = Tally((OLD_QUORUM, NEW_QUORUM))
    assert tally.asked == ("n1", "n2", "n3", "n4")
    assert after(tally, yes="n1 n2") == (1, 2, "open")
    assert after(tally, no="n3 n4") == (1, 2, "impossible")
    tally.ask_again()
    assert after(tally, yes="n4") == (2, 2, "reached")


def test_new_quorums_keep_the_answers_so_far() -> None:
    tally = Tally((OLD_QUORUM,))
    after(tally, yes="n1 n2")
    tally.ask_all((NEW_QUORUM,))
    assert (tally.have, tally.silent) == (1, ("n3", "n4"))


def test_a_fallback_and_its_replica_count_once() -> None:
    tally = Tally((OLD_QUORUM,))
    assert tally.ask_fallbacks(("n1",), ("n1", "n2", "n3", "n4", "n5")) == ("n4",)
    assert tally.is_missing("n1")
    assert after(tally, yes="n4") == (1, 2, "open")
    assert not tally.is_missing("n1")
    assert tally.ask_fallbacks(("n1",), ("n5",)) == ()
    assert after(tally, yes="n1") == (1, 2, "open")


def test_a_replica_is_only_lost_with_all_of_its_fallbacks() -> None:
    tally = Tally((OLD_QUORUM,))
    tally.ask_fallbacks(("n1",), ("n4",))
    assert after(tally, no="n1 n2") == (0, 2, "open")
    assert not tally.is_missing("n2")
    assert after(tally, no="n4") == (0, 2, "impossible")
    tally.ask_fallbacks(("n1", "n4"), ("n5", "n6"))
    assert tally.fallback_for == {"n4": "n1", "n5": "n1"}


def test_asking_more_prefers_a_node_that_counts_for_both_quorums() -> None:
    def ask_more(counts: list[int], *preferred: str) -> tuple[str, ...]:
        return Tally((OLD_QUORUM, NEW_QUORUM), asked=("n1",)).ask_more(counts, preferred)

    assert ask_more([1, 1], "n4") == ("n2",)
    assert ask_more([0, 1], "n4") == ("n4",)
    assert ask_more([-1, 0]) == ()


def test_a_node_is_only_replaced_in_its_own_quorums() -> None:
    tally = Tally((OLD_QUORUM, NEW_QUORUM), asked=("n1", "n2"))
    assert tally.ask_instead(("n1",), preferred=("n4",)) == ("n3",)
    assert tally.asked == ("n1", "n2", "n3")


def test_the_fallback_of_one_replica_does_not_save_another() -> None:
    tally = Tally((OLD_QUORUM,))
    tally.ask_fallbacks(("n1",), ("n4",))
    assert after(tally, no="n2 n3") == (0, 2, "impossible")
