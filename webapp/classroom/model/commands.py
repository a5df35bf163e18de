"""Commands to a class, by socket or by HTTP. For who may send which, see ``permissions``.

Each docstring ends with the codes of its command's refusals. These are common to all commands: ``invalid`` and
``hidden_text`` for its fields; ``teachers_only``, ``students_only``, and ``viewers_cannot_act`` for its sender; and
``log_full``, ``member_full``, and ``moved`` for the class's log. A command also fails with an outdated token, at the
server's limits, or if the live class moves on while the command is waiting for a room.
"""

from typing import Annotated, Literal, TypeAlias, get_args

from msgspec import Meta, Struct

from engine.model.units import Us
from engine.worksheets.worksheet import TapsText
from webapp.classroom.model.chapters import ITEMS_MAX
from webapp.classroom.model.choices import Choices
from webapp.classroom.model.events import Door, Mode, Phase, Reply, snake_case
from webapp.lessons.question import NextOperation
from webapp.runs.commands import RoomId

TITLE_MAX = 60
NAME_MAX = 60
STUDENT_ID_MAX = 40
QUESTION_MAX = 280
# In the year 2109.
TIME_MAX_MS = 2**42
TOKEN_MAX = 400

MEMBERS_MAX = 1_000
WAITING_MAX = 300

MemberId: TypeAlias = Annotated[str, Meta(max_length=16, pattern=r"^m[0-9]+\Z")]
Key: TypeAlias = Annotated[str, Meta(min_length=1, max_length=80)]
_Number: TypeAlias = Annotated[int, Meta(ge=0, le=1_000_000)]
_Moment: TypeAlias = Annotated[Us, Meta(ge=0, le=2**53 - 1)]
_Name: TypeAlias = Annotated[str, Meta(max_length=64)]
_View: TypeAlias = Literal["stage", "spacetime", "ring"]
_StudentId: TypeAlias = Annotated[str, Meta(max_length=4 * STUDENT_ID_MAX)]


class _ClassCommand(
    Struct, frozen=True, tag_field="type", tag=snake_case, forbid_unknown_fields=True, omit_defaults=True
):
    pass


# For teachers


class RenameClass(_ClassCommand, frozen=True):
    """Rename the class.

    Refusals: ``empty_text``, ``long_text``.
    """

    title: Annotated[str, Meta(max_length=4 * TITLE_MAX)]


class ReplaceLink(_ClassCommand, frozen=True):
    """Revoke the links for teachers and projectors, including yours. The answer has the new token for teachers.

    An answer can get lost, so first store the `next_token` from the class's summary. It works before and afterward.
    If a link has leaked, you can also end the access that came from it:

    - `students`: Revoke the links of all students, including removed ones.
    - `account`: Take the class out of its account, unless that has created it.
    - `platform`: Disconnect the learning platform.

    Refusals: ``bad_token``, ``revoked``.
    """

    next_token: Annotated[str, Meta(max_length=TOKEN_MAX)] = ""
    students: bool = False
    account: bool = False
    platform: bool = False


class DisconnectPlatform(_ClassCommand, frozen=True):
    """Stop taking students from the learning platform, and sending it points. With `students`, revoke their links.

    Refusals: only the common ones.
    """

    students: bool = False


class ReplaceMemberLink(_ClassCommand, frozen=True):
    """Revoke a student's links on all their devices, and make a new one.

    Refusals: ``unknown_member``.
    """

    member: MemberId


class SetDoor(_ClassCommand, frozen=True):
    """Let new students in (`open`), make them wait for you (`ask`), or keep them out (`closed`).

    Refusals: only the common ones.
    """

    door: Door


class Admit(_ClassCommand, frozen=True):
    """Let in the people at the door who have these `numbers`. If `admit` is false, decline their requests.

    Refusals: only the common ones.
    """

    numbers: Annotated[tuple[_Number, ...], Meta(max_length=WAITING_MAX)]
    admit: bool = True


class EditMember(_ClassCommand, frozen=True):
    """Change a student's name and ID. Both must be unique. The ID may be empty.

    Refusals: ``empty_text``, ``id_taken``, ``long_text``, ``name_characters``, ``name_taken``, ``too_many_names``,
    ``unknown_member``.
    """

    member: MemberId
    name: Annotated[str, Meta(max_length=4 * NAME_MAX)]
    student_id: _StudentId


class RemoveMembers(_ClassCommand, frozen=True):
    """Remove students. Their links stop working. An open door changes to `ask`, so that they cannot just come back.

    Devices that only got past the door by claiming to be one of them are removed, too.

    Refusals: ``unknown_member``.
    """

    members: Annotated[tuple[MemberId, ...], Meta(max_length=MEMBERS_MAX)]


class MergeMembers(_ClassCommand, frozen=True):
    """Make one student of two. The one named by `into` stays, and gets the other's results, link, and missing ID.

    Refusals: ``too_many_names``, ``unknown_member``.
    """

    member: MemberId
    into: MemberId


class RestoreMember(_ClassCommand, frozen=True):
    """Undo a student's removal or merge. If their name is taken by now, it gets a number. A taken ID is cleared.

    Refusals: ``class_full``, ``unknown_member``.
    """

    member: MemberId


class AnswerClaim(_ClassCommand, frozen=True):
    """Say whether a `member` is the student who they say they are. If so, the two are merged.

    That student can send this, too.

    Refusals: ``no_claim``, ``rival_answers``, ``too_many_names``.
    """

    member: MemberId
    is_same: bool


class ConfirmClaims(_ClassCommand, frozen=True):
    """Merge each of these `members` with the student who they say they are, unless someone else says so, too.

    Refusals: ``too_many_names``.
    """

    members: Annotated[tuple[MemberId, ...], Meta(max_length=MEMBERS_MAX)]


class CountLateWork(_ClassCommand, frozen=True):
    """Count the hand-ins with these `receipts` in a chapter's assignment although they are late, or undo that.

    Refusals: ``chapters_full``, ``not_assigned``.
    """

    chapter: Key
    receipts: Annotated[tuple[Key, ...], Meta(max_length=MEMBERS_MAX * ITEMS_MAX)]
    counts: bool = True


class RestoreChapter(_ClassCommand, frozen=True):
    """Bring back a deleted chapter, with its assignment.

    Refusals: ``chapters_full``, ``too_many_chapters``, ``unknown_chapter``.
    """

    chapter: Key


class DeleteChapter(_ClassCommand, frozen=True):
    """Delete one of your own chapters, with its assignment.

    Refusals: ``unknown_chapter``.
    """

    chapter: Key


class Assign(_ClassCommand, frozen=True):
    """Assign a chapter, or change its assignment.

    - `due_ms`: The deadline in ms since 1970. Null withdraws the assignment, but its hand-ins stay stored.
    - `extras`: The keys of its optional items, such as challenges. Null keeps those that it had.
    - `opens_ms`: Before this time, students don't get the chapter, and can't hand in. 0 opens it now, and null keeps
      the time that the assignment has.

    Refusals: ``nothing_to_assign``, ``opens_after_deadline``, ``unknown_chapter``, ``unknown_item``.
    """

    chapter: Key
    due_ms: Annotated[int, Meta(ge=0, le=TIME_MAX_MS)] | None
    extras: Annotated[tuple[Key, ...], Meta(max_length=10 * ITEMS_MAX)] | None = None
    opens_ms: Annotated[int, Meta(ge=0, le=TIME_MAX_MS)] | None = None


# For teachers, live


class StartLive(_ClassCommand, frozen=True):
    """Go live with a `chapter`, or else with a copy of the sandbox in a `room`.

    If it `is_short`, and the chapter has a plan for 50 minutes, every item outside of that plan is a detour.

    Refusals: ``unknown_chapter``, ``unknown_room``.
    """

    chapter: Key | None = None
    room: RoomId | None = None
    is_short: bool = False


class EndLive(_ClassCommand, frozen=True):
    """End the live class. Each chapter remembers where it stopped.

    Refusals: only the common ones.
    """


class GoToItem(_ClassCommand, frozen=True):
    """Go to an item of a chapter, counted from 0. A lesson can begin at a later `step`.

    An item that this live class has left continues with its cluster and its votes, unless it `starts_over`, or was at
    another `step`. The current item always starts over.

    After a detour, the chapter still continues where it stopped before. With `after`, nothing happens unless that is
    still the `started` of the current item. So two teachers who press together move on once.

    Refusals: ``unknown_chapter``, ``unknown_item``, ``unknown_lesson``.
    """

    chapter: Key
    place: Annotated[int, Meta(ge=0, lt=ITEMS_MAX)]
    step: Key | None = None
    is_detour: bool = False
    after: _Number | None = None
    starts_over: bool = False


class SetWhatIf(_ClassCommand, frozen=True):
    """Go to a sandbox with a branch of the class cluster, from `at_us` or now. Or return to where the class was.

    The item waits with its cluster and its votes. If a vote is open, the branch begins paused.

    Refusals: ``not_live``, ``not_now``.
    """

    is_on: bool
    at_us: _Moment | None = None


class GoToStep(_ClassCommand, frozen=True):
    """Go to a step of the current lesson. A prediction becomes a question, and students try a puzzle.

    If that step has shown a prediction before, it returns with its votes. At the prediction's own step, the
    vote opens again, unless its answer has been shown.

    Refusals: ``not_live``, ``not_now``, ``unknown_step``.
    """

    step: Key


class SetMode(_ClassCommand, frozen=True):
    """Let students `watch`, try on their own copies (`solo`), or work `together` as clients of the class cluster.

    Refusals: ``not_live``, ``not_now``.
    """

    mode: Mode


class SetStage(_ClassCommand, frozen=True):
    """Let everyone watch another room of the class, such as a student's copy.

    Refusals: ``is_recording``, ``not_live``, ``other_class``, ``unknown_room``.
    """

    room: RoomId


class SharedOverlay(Struct, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """What covers the teacher's stage: the selected thing's `card`, the `verdict`, the `chart`, or `show_me`.

    - `content`: The ID of a chart's numbers, or of the runs of Show me. Get them with HTTP.
    - `sections`: The parts of a card or a chart that are in sight.
    - `place`: The marked point of a chart, or the step of Show me, counted from 0.
    - `at_us`, `is_playing`, and `view`: Where Show me is in that step, and how it is drawn.
    """

    kind: Literal["card", "verdict", "chart", "show_me"]
    content: _Name = ""
    sections: Annotated[tuple[_Name, ...], Meta(max_length=16)] = ()
    place: _Number = 0
    at_us: _Moment = 0
    is_playing: bool = False
    view: _View = "stage"


class ComparedBranch(Struct, frozen=True, forbid_unknown_fields=True):
    """A branch that is next to the class cluster, and the `names` of both."""

    room: RoomId
    names: tuple[_Name, _Name]


class ShareView(_ClassCommand, frozen=True):
    """Share where you are looking, so that students can follow. Latecomers get the latest position.

    - `at_us`: The moment in the past, or null for live.
    - `speed`: The playback speed from there. 0 is paused.
    - `kind` and `id`: The selected item.
    - `is_other`: Whether that's an operation of the comparison cluster.
    - `paired_with`: The operation that it is compared with.
    - `strip_us`: Where the strip ends, if it's held for a look at the past.
    - `key`: The selected key of the database.
    - `view`: The visible part of the page.
    - `scrolled_us`: The moment in the middle of the space-time diagram, unless that follows the playhead.
    - `compared` and `overlay`: What is next to the cluster, and what covers it.
    - `shows_code` and `is_blank`: Whether the join code fills the projector, or it shows nothing.
    - `figure`: How a lesson's figure is arranged, or the name of a worksheet and its taps.

    Refusals: only the common ones.
    """

    at_us: _Moment | None = None
    speed: Annotated[float, Meta(ge=0, le=1000)] = 0
    kind: Literal["node", "client", "message", "link", "operation"] | None = None
    id: _Name | None = None
    key: Annotated[str, Meta(min_length=1, max_length=32)] = "x"
    view: _View = "stage"
    shows_code: bool = False
    figure: Annotated[str, Meta(max_length=450)] = ""
    is_other: bool = False
    strip_us: _Moment | None = None
    paired_with: _Name | None = None
    scrolled_us: _Moment | None = None
    compared: ComparedBranch | None = None
    overlay: SharedOverlay | None = None
    is_blank: bool = False


class AskQuestion(_ClassCommand, frozen=True):
    """Pause the class cluster, and ask how this `operation` will end. A copy runs ahead to find the right answer.

    Without one, ask a `text` with two to six `choices`, or else A to D. One can be `right`, counted from 0.

    Refusals: ``bad_choices``, ``empty_text``, ``long_text``, ``no_outcome``, ``not_live``, ``not_now``,
    ``unknown_choice``, and the operation's own.
    """

    operation: NextOperation | None = None
    text: Annotated[str, Meta(max_length=4 * QUESTION_MAX)] = ""
    choices: Choices = ()
    right: _Number | None = None


class AdvanceQuestion(_ClassCommand, frozen=True):
    """Take the question to a later `phase`. Nothing happens if it is already there, or has another `number`.

    After `voting` come `voting_again`, `running` (everyone sees the votes), `answered`, and `closed`. You can skip any.

    Refusals: ``not_live``.
    """

    phase: Phase
    number: _Number | None = None


class AdvanceActivity(_ClassCommand, frozen=True):
    """Go on from this `step` of Be the node. If nodes are still deciding, the algorithm answers for them instead.

    Refusals: ``not_live``, ``not_now``.
    """

    step: _Number


class ShowRun(_ClassCommand, frozen=True):
    """Replay a challenge's best solution. In Be the node, replay the run of a `group`, or that of the algorithm (0).

    At a lesson's goal, go back to where students began, and put one student's moves into the class's `solution`.

    Refusals: ``not_live``, ``not_now``.
    """

    group: _Number = 0


class SendRun(_ClassCommand, frozen=True):
    """Send the class a recording of its cluster, up to `at_us` or now. It has no student's name.

    Students get its link whenever no vote is open, also in the lecture's summary.

    Refusals: ``not_live``, ``not_now``.
    """

    at_us: _Moment | None = None


class LowerHand(_ClassCommand, frozen=True):
    """Lower a student's hand.

    Refusals: only the common ones.
    """

    member: MemberId


# For students


class SetStudentId(_ClassCommand, frozen=True):
    """Set your student ID. After that, only a teacher can change it.

    Refusals: ``empty_text``, ``id_is_fixed``, ``id_taken``, ``long_text``.
    """

    student_id: _StudentId


class RequestPlace(_ClassCommand, frozen=True):
    """Get a place to try: a copy of the class cluster, or a client in it.

    Refusals: only the common ones.
    """


class HandInGoal(_ClassCommand, frozen=True):
    """Say that your copy has reached the goal in a lesson's `step`. Or say that it `is_impossible`.

    For a worksheet, send the `taps` that solve it. If it's a question, `step` is that question's name.

    Refusals: ``not_now``, ``not_solved``.
    """

    step: Key
    is_impossible: bool = False
    taps: TapsText = ""


class Vote(_ClassCommand, frozen=True):
    """Choose an answer, counted from 0, to the question with this `number`. You can change it until the vote ends.

    Refusals: ``poll_closed``, ``unknown_choice``.
    """

    number: _Number
    choice: _Number


class RaiseHand(_ClassCommand, frozen=True):
    """Raise or lower your hand.

    Refusals: only the common ones.
    """

    up: bool


class AnswerMessage(_ClassCommand, frozen=True):
    """Handle the message of this `step` in Be the node. Sending the same answer again changes nothing.

    Refusals: ``not_now``, ``unknown_choice``.
    """

    step: _Number
    reply: Reply


ClassCommand: TypeAlias = (
    RenameClass | ReplaceLink | SetDoor | Admit | EditMember | RemoveMembers | MergeMembers | DeleteChapter | Assign
    | ReplaceMemberLink | RestoreMember | AnswerClaim | CountLateWork | RestoreChapter
    | StartLive | EndLive | GoToItem | GoToStep | SetMode | SetStage | ShareView | AskQuestion | AdvanceQuestion
    | AdvanceActivity | ShowRun | LowerHand | SetStudentId | RequestPlace | Vote | RaiseHand | AnswerMessage
    | HandInGoal | ConfirmClaims | DisconnectPlatform | SetWhatIf | SendRun
)  # fmt: skip

CLASS_COMMANDS: tuple[type[_ClassCommand], ...] = get_args(ClassCommand)


def creates_room(command: ClassCommand) -> bool:
    """Return True if a command counts as a new room, for the site's limits. All students' copies count as one."""
    if isinstance(command, SetWhatIf):
        return command.is_on
    return isinstance(command, StartLive | GoToItem | ShowRun | SendRun) or command == SetMode("solo")
