"""A live question, its votes, and its phases. Pure."""

from typing import get_args

from engine.model.outcomes import Refused
from webapp.classroom.model import commands, events
from webapp.classroom.model.choices import LETTERS, checked_choices
from webapp.classroom.model.events import Event, Phase
from webapp.classroom.model.state import ClassState
from webapp.i18n.text_validation import line

_PHASES: tuple[Phase, ...] = get_args(Phase)


def typed_question(command: commands.AskQuestion) -> events.QuestionAsked:
    """Check a question in a teacher's own words, and return its event. Raises Refused."""
    text = line(command.text, "text", commands.QUESTION_MAX) if command.text.strip() else ""
    choices = checked_choices(command.choices, command.right) or LETTERS
    return events.QuestionAsked(choices, text, right=command.right)


def is_current(state: ClassState, number: int | None) -> bool:
    """Return True if ``number`` is the current question's number, or None."""
    poll = state.live.poll
    return number is None or (poll is not None and poll.number == number)


def advance_question(state: ClassState, phase: Phase) -> list[Event]:
    """Take the question to a phase, unless there's none, or it has already got there."""
    poll = state.live.poll
    if poll is None or _PHASES.index(phase) <= _PHASES.index(poll.phase):
        return []
    return [events.QuestionAdvanced(phase)]


def vote(state: ClassState, member: str, command: commands.Vote) -> list[Event]:
    poll = state.live.poll
    if poll is None or poll.number != command.number:
        raise Refused("poll_closed", "number")
    # Students resend a vote if they don't know whether it arrived.
    if poll.votes[-1].get(member) == command.choice:
        return []
    if not poll.is_voting:
        raise Refused("poll_closed", "number")
    if command.choice >= len(poll.asked.choices):
        raise Refused("unknown_choice", "choice")
    return [events.Voted(member, command.choice)]
