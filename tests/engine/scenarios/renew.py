"""Update the transcripts and list those that changed: ``python -m tests.engine.scenarios.renew``."""

from engine import SCENARIOS
from tests.support.scenario_transcripts import FOLDER, Run, transcript_of


def renew() -> None:
    for path in FOLDER.glob("*.txt"):
        if path.stem not in SCENARIOS:
            path.unlink()
            print("gone ", path.stem)
    for name in SCENARIOS:
        path, text = transcript_of(name), Run(name).transcript()
        if not path.exists() or path.read_text() != text:
            path.write_text(text)
            print("wrote", name)


if __name__ == "__main__":
    renew()
