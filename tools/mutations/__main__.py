"""``python -m tools.mutations``: try a random sample of mutations, and list the ones that no quick test catches."""

import gc
import json
import math
import os
import random
import tempfile
from pathlib import Path

import click
import pytest

from tools import ROOT
from tools.mutations import CACHE, QUICK_FOLDERS, javascript
from tools.mutations.changes import changed_lines
from tools.mutations.javascript import ScriptMutation
from tools.mutations.operators import Mutation, mutations_of
from tools.mutations.runner import MutationRunner

SOURCES = ("engine/**/*.py", "quorumscope/**/*.py", "webapp/**/*.py", "static/js/**/*.js")
# The lab reads the exercises as text, and Windows can't run this tool.
NEVER_IMPORTED = (ROOT / "webapp/content/exercises", ROOT / "webapp/system/windows.py")
# What a browser computes doesn't have the mutation.
MARKERS = "not (slow or release or browser)"
LAST_SURVIVORS = CACHE / "survivors.json"
EXISTING_PATH = click.Path(exists=True, resolve_path=True, path_type=Path)

AnyMutation = Mutation | ScriptMutation


@click.command(context_settings={"show_default": True})
@click.argument("sources", nargs=-1, type=EXISTING_PATH)
@click.option("--since", metavar="COMMIT", help="Only mutate lines that have changed since then, committed or not.")
@click.option("--count", default=100, type=click.IntRange(1), help="How many mutations to try in each language.")
@click.option("--seed", type=int, help="Draw the same sample as an earlier run on the same code.")
@click.option("--tests", multiple=True, type=EXISTING_PATH, help="Only use this file or folder. You can repeat this.")
@click.option("--seconds", default=20.0, help="Give a mutation in Python only this many seconds of tests.")
@click.option("--survivors", "only_survivors", is_flag=True, help="Only try the survivors of the last run.")
def main(
    sources: tuple[Path, ...],
    since: str | None,
    count: int,
    seed: int | None,
    tests: tuple[Path, ...],
    seconds: float,
    only_survivors: bool,
) -> None:
    """Mutate the Python and JavaScript in SOURCES, which are files or folders. The default is the whole product."""
    CACHE.mkdir(parents=True, exist_ok=True)
    scratch = Path(click.get_current_context().with_resource(tempfile.TemporaryDirectory()))
    # Tests that are cut off leave their temporary files behind.
    tempfile.tempdir = os.environ["TMPDIR"] = str(scratch)
    tests = tests or (ROOT / "tests",)
    if seed is None:
        seed = random.randrange(1_000_000)

    files = [file for file in _product_files() if _is_in(file, sources or (ROOT,))]
    earlier = _last_survivors() if only_survivors else set()
    if only_survivors:
        files = [file for file in files if any(path == str(file) for path, _ in earlier)]
    mutations = _mutations(files, since, scratch)
    if only_survivors:
        mutations = [mutation for mutation in mutations if _key(mutation) in earlier]
    if not mutations:
        raise click.ClickException("There's nothing to mutate.")
    print(f"Drawing from {len(mutations):,} mutations with the seed {seed}.", flush=True)
    random.Random(seed).shuffle(mutations)
    in_scripts = [mutation for mutation in mutations if isinstance(mutation, ScriptMutation)][:count]
    in_python = [mutation for mutation in mutations if isinstance(mutation, Mutation)][:count]

    survivors: list[AnyMutation] = []

    def report(mutation: AnyMutation, remark: str) -> None:
        survivors.append(mutation)
        print(f"SURVIVED {os.path.relpath(mutation.path)}:{mutation.line} ({remark})")
        print(f"    {mutation.describe()}", flush=True)

    if in_scripts:
        javascript.try_mutations(in_scripts, _quick_script_tests(tests), report, scratch)
    if in_python:
        modules = [file for file in _product_files() if file.suffix == ".py"]
        runner = MutationRunner(in_python, modules, seconds, report, CACHE / "baseline.pickle", scratch)
        options = ["-m", MARKERS, "-qq", "--tb=no", "-o", "faulthandler_timeout=0"]
        if status := pytest.main([*(str(test) for test in tests if test.suffix != ".js"), *options], plugins=[runner]):
            raise SystemExit(status)

    untried = earlier - {_key(mutation) for mutation in (*in_scripts, *in_python)}
    LAST_SURVIVORS.write_bytes(json.dumps([*untried, *map(_key, survivors)]).encode())
    for language, sample in (("JavaScript", in_scripts), ("Python", in_python)):
        if sample:
            caught = sum(mutation not in survivors for mutation in sample)
            print(f"The quick tests caught {caught} of {len(sample)} mutations in {language}.")
    if any(mutation in in_python for mutation in survivors) and math.isfinite(seconds):
        print(f"Each had {seconds:g} s of tests. To give the survivors all tests, add: --survivors --seconds inf")


def _product_files() -> list[Path]:
    return sorted(file for pattern in SOURCES for file in ROOT.glob(pattern) if not _is_in(file, NEVER_IMPORTED))


def _quick_script_tests(places: tuple[Path, ...]) -> list[Path]:
    tests = [test for folder in QUICK_FOLDERS for test in sorted(ROOT.glob(f"tests/page/{folder}/*.test.js"))]
    return [test for test in tests if _is_in(test, places)]


def _is_in(file: Path, places: tuple[Path, ...]) -> bool:
    return any(file.is_relative_to(place) for place in places)


def _mutations(files: list[Path], since: str | None, scratch: Path) -> list[AnyMutation]:
    changes = changed_lines(ROOT, since, scratch) if since else {}
    if since:
        files = [file for file in files if file in changes]
    # Syntax trees have millions of objects, and none is garbage.
    gc.disable()
    mutations: list[AnyMutation] = [
        *javascript.mutations_of([file for file in files if file.suffix == ".js"]),
        *(mutation for file in files if file.suffix == ".py" for mutation in mutations_of(file)),
    ]
    gc.enable()
    return [mutation for mutation in mutations if not since or mutation.line in changes[mutation.path]]


def _key(mutation: AnyMutation) -> tuple[str, str]:
    return str(mutation.path), mutation.describe()


def _last_survivors() -> set[tuple[str, str]]:
    if not LAST_SURVIVORS.exists():
        raise click.UsageError("There's no earlier run. Leave out --survivors.")
    return {(path, description) for path, description in json.loads(LAST_SURVIVORS.read_bytes())}


if __name__ == "__main__":
    main()
