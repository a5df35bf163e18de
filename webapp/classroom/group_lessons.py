"""Keep the groups' clusters in step with the class's lesson. Groups can't load a cluster or start its clock."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager

from webapp.classroom.assignment import Record, StateOf
from webapp.classroom.events import GroupsMoved
from webapp.classroom.handlers import Experiments
from webapp.lessons.experiment import Experiment
from webapp.rooms.commands import RunClock
from webapp.rooms.registry import Rooms
from webapp.rooms.scenarios import RoomStart


class GroupLessons:
    """The groups of all classes. ``opening`` is like ``Library.opening``, and is called once for each new room."""

    def __init__(
        self,
        rooms: Rooms,
        experiments: Experiments,
        opening: Callable[[str, str, bool], RoomStart],
        state_of: StateOf,
        record: Record,
    ) -> None:
        self._rooms = rooms
        self._experiments = experiments
        self._opening = opening
        self._state_of = state_of
        self._record = record

    @contextmanager
    def following(self, class_id: str, who: str) -> Iterator[None]:
        """Update the groups' clusters if the block changes the lesson's step or forms groups. Raises Refused."""
        state = self._state_of(class_id)
        old_slug, old_step, old_rooms = state.slug, state.step, state.group_rooms
        yield
        slug, step, rooms = state.slug, state.step, state.group_rooms
        if not (slug and step and rooms) or (slug, step, rooms) == (old_slug, old_step, old_rooms):
            return
        experiment = self._experiments(slug)
        place = experiment.place(step)
        if slug != old_slug or (step != old_step and _needs_new_cluster(experiment, old_step, step)):
            new = tuple(self._rooms.begin(self._opening(slug, step, False), class_id) for _ in rooms)
            with self._rooms.lock:
                # Creating rooms takes a while, and the teacher may have formed other groups.
                if self._state_of(class_id).group_rooms != rooms:
                    return
                self._record(class_id, who, [GroupsMoved(new)])
            rooms = new
        # The run would give away the answer to the prediction.
        waits = experiment.steps[place].kind == "predict" or experiment.is_stopped(place)
        if not state.is_predicting and (experiment.steps[place].tasks or experiment.awaited(place) or not waits):
            for room in rooms:
                if not self._rooms.current_run(room).pace.running:
                    self._rooms.submit(room, "class", RunClock())


def _needs_new_cluster(experiment: Experiment, old_step: str | None, step: str) -> bool:
    """A puzzle has its own cluster, and a stop is one exact moment. In all other steps, groups keep their work."""
    has_puzzle = any(one.kind == "puzzle" and one.id in (old_step, step) for one in experiment.steps)
    return has_puzzle or experiment.is_stopped(experiment.place(step))
