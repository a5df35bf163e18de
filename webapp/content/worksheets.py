"""The worksheets that lessons can name. A problem's ``lead`` is the end of a code in words/en/worksheets.json."""

from engine.model.outcomes import Refused
from engine.worksheets.gossip import AvoidStall, GrowCluster, RunRound
from engine.worksheets.histories import HistoryBar, JudgeHistory
from engine.worksheets.merkle import ChangeKey, CompareTrees, CountComparisons, GrowKeys
from engine.worksheets.problem import Problem, Tap
from engine.worksheets.ring import PlaceCopies
from engine.worksheets.vectors import BuildVector, CompareVectors, Order
from engine.worksheets.worksheet import GENERATORS, generate

_BOTH = "plum, pear"
_WITH_FIG = "plum, fig"
_ALL = "plum, pear, fig, kiwi"
_ORDERS = (
    Order("A", "plum"),
    Order("B", "pear"),
    Order("B", _BOTH, read=("plum", "pear")),
    Order("A", _WITH_FIG),
    Order("C", _ALL, read=(_BOTH, _WITH_FIG)),
)
_MERGE = BuildVector(_ORDERS, (_BOTH, _WITH_FIG), lead="cleo_merges")

_SIX_NODES = ("n1", "n2", "n3", "n4", "n5", "n6")


def _writes(client: str, value: str, start: int, end: int) -> HistoryBar:
    return HistoryBar(client, True, value, start, end)


def _reads(client: str, value: str, start: int, end: int) -> HistoryBar:
    return HistoryBar(client, False, value, start, end)


WORKSHEETS: dict[str, tuple[Problem, ...]] = {
    "vectors-example": (
        CompareVectors(_ORDERS[:2], "plum", "pear", lead="pear_arrives"),
        BuildVector(_ORDERS[:3], ("plum", "pear"), lead="ben_merges"),
        CompareVectors(_ORDERS[:3], "plum", _BOTH, lead="merge_arrives"),
    ),
    "vectors-by-hand": (
        BuildVector(_ORDERS[:4], ("plum", _BOTH), lead="ada_adds"),
        CompareVectors(_ORDERS[:4], _BOTH, _WITH_FIG, lead="fig_arrives"),
        _MERGE,
        CompareVectors(_ORDERS, _ALL, _WITH_FIG, lead="fig_is_late"),
    ),
    "vectors-rule": (_MERGE,),
    "history-example": (
        JudgeHistory(
            (_writes("A", "plum", 2, 38), _reads("B", "pear", 4, 16), _reads("C", "plum", 22, 35)), lead="first"
        ),
        JudgeHistory(
            (_writes("A", "plum", 2, 38), _reads("B", "plum", 5, 17), _reads("B", "pear", 22, 34)),
            given=(6, 12, 28),
            first_try=Tap("0", 33),
            lead="inversion",
        ),
    ),
    "history-by-hand": (
        JudgeHistory(
            (
                _writes("A", "plum", 1, 25),
                _writes("B", "fig", 7, 19),
                _reads("C", "fig", 3, 16),
                _reads("C", "plum", 28, 39),
            ),
            lead="own_turn",
        ),
        JudgeHistory(
            (
                _writes("A", "plum", 1, 12),
                _writes("A", "fig", 15, 39),
                _reads("B", "plum", 4, 15),
                _reads("C", "fig", 14, 25),
                _reads("D", "plum", 28, 39),
            ),
            lead="four_clients",
        ),
    ),
    "ring-example": (PlaceCopies(_SIX_NODES, "order 13", lead="first"),),
    "ring-by-hand": (PlaceCopies(_SIX_NODES, "Joy", (("n1", "n4"), ("n2", "n5"), ("n3", "n6")), lead="racks"),),
    "gossip-example": (
        RunRound(96, "push", ("n1", "n6"), lead="push"),
        RunRound(96, "pull", ("n1", "n6"), lead="pull"),
    ),
    "gossip-by-hand": (
        RunRound(15, "push_pull", ("n1", "n4"), lead="both"),
        AvoidStall(21, "start"),
        AvoidStall(21, "end"),
    ),
    "gossip-growth": (GrowCluster(),),
    "merkle-example": (ChangeKey("bagel"), CompareTrees(("bagel",), lead="root_only")),
    "merkle-by-hand": (
        CompareTrees(("cake", "roll"), lead="night_off"),
        CountComparisons(bits=4, levels=3, lead="real"),
        GrowKeys(),
    ),
}


def problems_of(name: str, seed: int = 0) -> tuple[Problem, ...]:
    """Return a lesson's worksheet, or one of a kind that has new numbers for each seed. Raises Refused("invalid")."""
    if name in GENERATORS:
        return generate(name, seed)
    if name not in WORKSHEETS:
        raise Refused("invalid", "name", reason=f"Expected one of {', '.join([*WORKSHEETS, *GENERATORS])}")
    return WORKSHEETS[name]
