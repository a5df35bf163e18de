"""Ask Git which lines have changed."""

import re
import subprocess
from collections import defaultdict
from pathlib import Path

import click

_HUNK = re.compile(r"@@ \S+ \+(\d+)(?:,(\d+))? @@")


def changed_lines(checkout: Path, commit: str, scratch: Path) -> dict[Path, set[int]]:
    """Return the numbers of the lines that are new since ``commit``, committed or not. Moving a file changes none."""

    def git(*arguments: str) -> str:
        # Git only compares the files in its index. This one leaves the user's alone.
        command = ["env", f"GIT_INDEX_FILE={scratch / 'index'}", "git", "-c", "core.quotePath=false", *arguments]
        ran = subprocess.run(command, cwd=checkout, capture_output=True, encoding="utf-8", check=False)
        if ran.returncode:
            raise click.ClickException(f"Git can't compare the checkout with {commit}: {ran.stderr.strip()}")
        return ran.stdout

    git("add", "--intent-to-add", ".")
    diff = git("diff-index", "--find-renames", "-l0", "--unified=0", commit, "--", "*.py", "*.js")

    lines: defaultdict[Path, set[int]] = defaultdict(set)
    path = checkout
    for line in diff.split("\n"):
        if line.startswith("+++ b/"):
            path = checkout / line.removeprefix("+++ b/").rstrip("\t")
        elif hunk := _HUNK.match(line):
            first, count = int(hunk[1]), int(hunk[2] or 1)
            lines[path].update(range(first, first + count))
    return {path: numbers for path, numbers in lines.items() if numbers}
