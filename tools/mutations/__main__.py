"""``python -m tools.mutations``: try a random sample of mutations, and list the ones that no test catches."""

import importlib
import json
import math
import random
from pathlib import Path

import click
import pytest

from tools import ROOT
from tools.mutations.operators import mutations_of
from tools.mutations.runner import MutationRunner

# The rules that decide what's true in a run, and what a student gets for it.
SOURCES = (
    "engine/protocols/**/*.py",
    "engine/checks/**/*.py",
    "engine/lab/runtime/goals.py",
    "webapp/assignments/hand_ins.py",
    "webapp/assignments/lti/grades.py",
    "webapp/assignments/results.py",
    "webapp/challenges/rules.py",
    "webapp/classroom/model/course_2_0.py",
    "webapp/classroom/own_chapters/editing.py",
    "webapp/classroom/model/coursework.py",
    "webapp/classroom/model/lectures.py",
    "webapp/classroom/model/people.py",
    "webapp/classroom/model/state.py",
    "webapp/lessons/puzzle.py",
)
TESTS = (
    "tests/engine",
    "tests/webapp/assignments",
    "tests/webapp/challenges",
    "tests/webapp/classroom",
    "tests/webapp/histories",
    "tests/webapp/lessons",
)
# A server is another process, which wouldn't have the mutation.
MARKERS = "not (slow or long or deploy or server or browser)"
LAST_SURVIVORS = ROOT / ".cache" / "surviving_mutations.json"


@click.command(context_settings={"show_default": True})
@click.argument("sources", nargs=-1, type=click.Path(exists=True, resolve_path=True, path_type=Path))
@click.option("--count", default=150, type=click.IntRange(1), help="How many mutations to try.")
@click.option("--seed", type=int, help="Draw the same sample as an earlier run on the same code.")
@click.option("--tests", multiple=True, default=TESTS, help="A file or folder of tests. You can repeat this.")
@click.option("--seconds", default=20.0, help="Count a mutation as a survivor after this much CPU time.")
@click.option("--survivors", "only_survivors", is_flag=True, help="Only try the survivors of the last run.")
def main(
    sources: tuple[Path, ...],
    count: int,
    seed: int | None,
    tests: tuple[str, ...],
    seconds: float,
    only_survivors: bool,
) -> None:
    """Mutate the functions in SOURCES, which are files or folders.

    The default is the protocols, the checks, the lab's goals, and the grades.
    """
    mutations = [mutation for path in _python_files(sources) for mutation in mutations_of(path)]
    earlier_survivors = _last_survivors() if only_survivors else set()
    if only_survivors:
        mutations = [mutation for mutation in mutations if mutation.describe() in earlier_survivors]
    if not mutations:
        raise click.ClickException("There's nothing to mutate.")

    if seed is None:
        seed = random.randrange(1_000_000)
    sample = random.Random(seed).sample(mutations, min(count, len(mutations)))
    sample.sort(key=lambda mutation: (mutation.path, mutation.line))
    for mutation in sample:
        _import(mutation.path)

    runner = MutationRunner(sample, seconds)
    status = pytest.main([*tests, "-m", MARKERS, "-qq", "--tb=line", "-o", "faulthandler_timeout=0"], plugins=[runner])
    if status != pytest.ExitCode.OK:
        raise SystemExit(status)

    untried = earlier_survivors - {mutation.describe() for mutation in sample}
    survivors = untried | {mutation.describe() for mutation in runner.survivors}
    LAST_SURVIVORS.parent.mkdir(exist_ok=True)
    LAST_SURVIVORS.write_text(json.dumps(sorted(survivors)), encoding="utf-8", newline="\n")

    caught = len(sample) - len(runner.survivors)
    print(f"The tests caught {caught} of {len(sample)} mutations, drawn from {len(mutations):,} with the seed {seed}.")
    if runner.survivors and math.isfinite(seconds):
        print(f"Each had {seconds:g} s of tests. To give the survivors all tests, add: --survivors --seconds inf")


def _python_files(sources: tuple[Path, ...]) -> list[Path]:
    if not sources:
        return sorted(path for pattern in SOURCES for path in ROOT.glob(pattern))
    files: set[Path] = set()
    for source in sources:
        if not source.is_relative_to(ROOT) or (source.is_file() and source.suffix != ".py"):
            raise click.BadParameter(f"{source} isn't Python code of this checkout.", param_hint="SOURCES")
        files.update(source.rglob("*.py") if source.is_dir() else [source])
    return sorted(files)


def _last_survivors() -> set[str]:
    if not LAST_SURVIVORS.exists():
        raise click.UsageError("There's no earlier run. Leave out --survivors.")
    return set(json.loads(LAST_SURVIVORS.read_text(encoding="utf-8")))


def _import(path: Path) -> None:
    """Load a module now, even if the tests would only do that later, so that its functions can be replaced."""
    name = ".".join(path.relative_to(ROOT).with_suffix("").parts)
    importlib.import_module(name.removesuffix(".__init__"))


if __name__ == "__main__":
    main()
