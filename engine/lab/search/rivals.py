"""Begin a run with rivals that take turns, and leave their work unfinished: two leaders, or several proposers.

A protocol with timers may elect leaders. Its bugs need several elections in a row, between leaders that each have
something unfinished (figure 8 of Ongaro and Ousterhout 2014). Random choices almost never get there.

In a *turn*, one node's timer fires a few times, and then one operation continues. The messages of its rival stay in
flight. In a turn that is *cut short*, the node's own messages for that operation do, too.

Proposers have the same bugs: a majority can hold a value from different ballots, and another value can still win.
"""

from collections.abc import Callable, Sequence
from functools import partial

from engine.lab.runtime.process import Event
from engine.lab.search.chance import Chance
from engine.lab.search.run import Action, ScheduledRun
from engine.lab.search.scheduler import ROOT_GAP

# A run picks one option from each of these: its turns, how many of the first are cut short, and how many of a turn's
# timers have to send something. A deposed leader needs one to find that out, and one to get elected again.
TURN_COUNTS = (3, 4, 4, 5)
CUT_SHORT_COUNTS = (1, 2, 2)
SENDING_TIMER_COUNTS = (2, 3)
# A node may count many timers before it sends anything.
TIMERS_MAX = 20
# Of one timer, or of one operation in one turn.
STEPS_MAX = 30
# It takes three unfinished proposals to put a ballot between two with the same value, and two more to disagree.
UNFINISHED_PROPOSALS = 3
PROPOSERS_MIN = UNFINISHED_PROPOSALS + 2


def can_have_rivals(run: ScheduledRun) -> bool:
    """Return whether a run can have elections: two rivals, a node to vote for them, and clients who would notice."""
    return run.program.has_timer and len(run.nodes) >= 3 and run.rubric.goal != "convergence"


def play_rivals(run: ScheduledRun, invokes: Sequence[Event], chance: Chance) -> list[Event]:
    """Play the turns in a new run, and return the operations that haven't started. Can raise Undecided."""
    unstarted = list(invokes)
    node, rival = chance.shuffled(run.nodes)[:2]
    cut_short_count = chance.pick(CUT_SHORT_COUNTS)
    unfinished_by_node: dict[str, int] = {}

    for turn in range(chance.pick(TURN_COUNTS)):
        _fire_timers(run, node, rival, chance.pick(SENDING_TIMER_COUNTS))
        operation = unfinished_by_node.pop(node, None)
        if operation is None:
            operation = _start_next(run, unstarted)
        if operation is not None:
            is_cut_short = turn < cut_short_count
            _follow(run, operation, rival, until=partial(_has_request_from, node) if is_cut_short else None)
            if is_cut_short:
                unfinished_by_node[node] = operation
        node, rival = rival, node
    return unstarted


def can_have_rival_proposers(run: ScheduledRun, invokes: Sequence[Event]) -> bool:
    """Return whether a run has enough proposers for ``play_proposers``, and a node to spare."""
    proposers = {invoke.source for invoke in invokes}
    return run.rubric.goal == "agreement" and len(proposers) >= PROPOSERS_MIN and len(run.nodes) >= 3


def play_proposers(run: ScheduledRun, invokes: Sequence[Event], chance: Chance) -> list[Event]:
    """Play proposals in a new run, and return those that haven't started. Can raise Undecided.

    The value of each of the first ones reaches only one node, which the next proposer doesn't hear from. Each of the
    others continues for as long as it can without a random node.
    """
    unstarted = list(invokes)
    holders = chance.shuffled(run.nodes)[:UNFINISHED_PROPOSALS]

    def spreads_value(actions: list[Action]) -> bool:
        return len(_requests_with_value(run, actions)) > 1

    for turn, holder in enumerate(holders):
        proposal = _start_next(run, unstarted)
        if proposal is None:
            return unstarted
        _follow(run, proposal, holders[turn - 1], until=spreads_value)
        to_holder = [action for action in _actions_of(run, proposal) if action.target == holder]
        if not run.problem:
            _take_first(run, _requests_with_value(run, to_holder))

    while (proposal := _start_next(run, unstarted)) is not None:
        _follow(run, proposal, chance.pick(run.nodes))
    return unstarted


def _requests_with_value(run: ScheduledRun, actions: list[Action]) -> list[Action]:
    return run.with_written_value([action for action in actions if action.kind == "request"])


def _has_request_from(node: str, actions: list[Action]) -> bool:
    return any(action.kind == "request" and action.source == node for action in actions)


def _actions_of(run: ScheduledRun, root: int) -> list[Action]:
    """Return what is in flight for an operation or a timer."""
    return [action for action in run.in_flight if action.root == root]


def _fire_timers(run: ScheduledRun, node: str, rival: str, sending_count: int) -> None:
    """Fire a node's timer until it has sent something this many times, and deliver that."""
    for _ in range(TIMERS_MAX):
        if run.problem or sending_count == 0:
            return
        unused_root = ROOT_GAP + len(run.actions)
        if run.take(Action("timer", node, node, unused_root)):
            _follow(run, unused_root, rival)
            sending_count -= 1


def _start_next(run: ScheduledRun, unstarted: list[Event]) -> int | None:
    """Start the first of these operations if that's possible, remove it, and return its number."""
    if run.problem or not unstarted:
        return None
    invoke = unstarted[0]
    if run.take(Action("invoke", invoke.source, invoke.target, invoke.call, operation=invoke.payload)) is None:
        return None
    unstarted.remove(invoke)
    return invoke.call


def _follow(run: ScheduledRun, root: int, rival: str, until: Callable[[list[Action]], bool] | None = None) -> None:
    """Deliver what follows from an operation or a timer, except to and from the rival. Time out if nothing else helps.

    Stop as soon as ``until`` is true of what it has in flight.
    """
    for _ in range(STEPS_MAX):
        own_actions = _actions_of(run, root)
        if run.problem or (until and until(own_actions)):
            return
        possible = [action for action in own_actions if rival not in (action.source, action.target)]
        possible.sort(key=lambda action: action.kind == "timeout")
        if not _take_first(run, possible):
            return


def _take_first(run: ScheduledRun, actions: list[Action]) -> bool:
    """Take the first of these actions that the run allows. Return False if there is none."""
    return any(run.take(action) is not None for action in actions)
