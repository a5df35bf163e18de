"""The small lesson that ``quorumscope lessons new`` creates."""

from pathlib import Path

from webapp.lessons.lesson import SHIPPED, Lesson, LessonFiles

PROSE, EXPERIMENT = ((SHIPPED / f"skeleton.{suffix}").read_text(encoding="utf-8") for suffix in ("html", "yaml"))


def skeleton_with(edits: dict[str, str]) -> Lesson:
    """Return the lesson with the first occurrence of each text replaced, in whichever file has it."""
    texts = [PROSE, EXPERIMENT]
    for before, after in edits.items():
        assert sum(before in text for text in texts) == 1, before
        texts = [text.replace(before, after, 1) for text in texts]
    return Lesson(Path("22-mine"), LessonFiles(*texts))
