"""Update the lessons' transcripts and list those that changed: ``python -m tests.webapp.lessons.renew``."""

from tests.support.lesson_transcripts import FOLDER, transcript, transcript_of
from webapp.lessons.lesson import built_in


def renew() -> None:
    FOLDER.mkdir(exist_ok=True)
    lessons = built_in()
    for path in FOLDER.glob("*.txt"):
        if path.stem not in {lesson.slug for lesson in lessons}:
            path.unlink()
            print("gone ", path.stem)
    for lesson in lessons:
        path, text = transcript_of(lesson.slug), transcript(lesson)
        if not path.exists() or path.read_text() != text:
            path.write_text(text)
            print("wrote", lesson.slug)


if __name__ == "__main__":
    renew()
