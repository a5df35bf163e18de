"""Decide which events the commands about questions cause. Pure. All functions raise Refused."""

import re
from collections.abc import Iterable

from msgspec import structs

from engine.outcomes import Refused
from webapp.classroom import commands, events
from webapp.classroom.commands import ANSWER_MAX, CHOICE_MAX, COMMENT_MAX, QUESTION_MAX
from webapp.classroom.events import Event, QuestionAsked, Response
from webapp.classroom.state import ClassState
from webapp.i18n.text_validation import line

POLLS_MAX = 300

_NUMBER = re.compile(r"[-+]?(\d{1,12}|\d{0,12}[.,]\d{1,12})")


def question(poll_id: str, command: commands.AskQuestion, nodes: tuple[str, ...] = ()) -> QuestionAsked:
    """Check a question that the teacher wrote. ``nodes`` are the choices if it asks for a node."""
    text = line(command.question, "question", QUESTION_MAX)
    choices = nodes if command.kind == "node" else ()
    if command.kind == "choice":
        choices = tuple(line(choice, "choices", CHOICE_MAX) for choice in command.choices)
        if len(choices) < 2:
            raise Refused("few_choices", "choices")
        if len({choice.casefold() for choice in choices}) < len(choices):
            raise Refused("same_choices", "choices")
    explanation = command.explanation and line(command.explanation, "explanation", COMMENT_MAX)
    checked = structs.replace(command, question=text, choices=choices, explanation=explanation)
    asked = QuestionAsked(poll_id, **structs.asdict(checked))
    return asked if asked.right is None else structs.replace(asked, right=_response(asked, asked.right, "right"))


def asking(state: ClassState, asked: QuestionAsked, first: Iterable[Event] = ()) -> list[Event]:
    """Close the current question, then ask a new one."""
    if len(state.polls) >= POLLS_MAX:
        raise Refused("too_many_polls", max=POLLS_MAX)
    return [*closing(state), *first, asked]


def closing(state: ClassState) -> list[Event]:
    """Close the current question, unless it's closed already."""
    return [events.QuestionClosed(state.poll.id)] if state.poll and state.poll.is_waiting else []


def hiding(state: ClassState) -> list[Event]:
    return [events.QuestionHidden(state.poll.id)] if state.poll else []


def advance(state: ClassState, command: commands.PollCommand) -> list[Event]:
    """Change what the class sees of the current question. Repeating a command changes nothing."""
    poll = state.poll
    if poll is None:
        raise Refused("no_poll")
    match command:
        case commands.StartDiscussion() | commands.StartSecondVote() if not poll.is_voting:
            raise Refused("poll_closed")
        case commands.StartDiscussion() if poll.phase == "open" and len(poll.votes) == 1:
            return [events.DiscussionStarted(poll.id)]
        case commands.StartSecondVote() if len(poll.votes) == 1:
            return [events.SecondVoteStarted(poll.id)]
        case commands.ShowVotes() if not poll.is_shown:
            return [events.VotesShown(poll.id)]
        case commands.HideAnswer(choice):
            authors = {member for vote in poll.votes for member, given in vote.items() if given == choice}
            if (hidden := frozenset[str]() if choice is None else poll.hidden | authors) != poll.hidden:
                return [events.AuthorsHidden(poll.id, tuple(sorted(hidden)))]
        case commands.CloseQuestion():
            return closing(state)
        case commands.ShowAnswer(given):
            asked = poll.asked
            right = asked.right if given is None or asked.slug else _response(asked, given, "right")
            if (poll.phase, poll.right) != ("revealed", right):
                return [events.AnswerShown(poll.id, right)]
    return []


def answer(state: ClassState, member: str, command: commands.AnswerQuestion, wall_ms: int) -> list[Event]:
    """Accept an answer. After its vote, only a missing one counts, because the student may have been offline."""
    poll = state.polls.get(command.poll)
    if poll is None or command.vote > len(poll.votes):
        raise Refused("poll_closed", "poll")
    given, known = _response(poll.asked, command.choice, "choice"), poll.votes[command.vote - 1].get(member)
    # Students resend an answer if they don't know whether it arrived.
    if given == known:
        return []
    if not (poll.is_voting if known is None else poll.is_open(command.vote, wall_ms)):
        raise Refused("poll_closed", "poll")
    return [events.QuestionAnswered(poll.id, member, given, command.vote)]


def _response(asked: QuestionAsked, given: Response, field: str) -> Response:
    """Return an answer in the form in which it's counted: “2,50” is the same as “2.5”, and “Pear” as “pear”."""
    if asked.kind == "text":
        return line(str(given).lower(), field, ANSWER_MAX)
    if asked.kind == "number":
        if not _NUMBER.fullmatch(str(given).strip()):
            raise Refused("not_a_number", field)
        # Adding 0 turns -0 into 0.
        return f"{float(str(given).replace(',', '.')) + 0:.12g}"
    if given in asked.choices:
        return asked.choices.index(given)
    if given not in range(len(asked.choices)):
        raise Refused("unknown_choice", field)
    return given
