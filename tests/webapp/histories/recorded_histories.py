"""Check histories that other tools recorded: ``python -m tests.webapp.histories.recorded_histories FOLDER``.

This prints each verdict, and how long it took. It reads every file, also those inside a .tar.gz, except Markdown. The
expected verdict is in known.json, such as ``{"jepsen/etcd_000.log": false}`` for a file that isn't linearizable, or
it's a word in the history's name: ok or violated.

It fails if a file can't be read, if a verdict isn't the expected one, or if nothing has an expected verdict. Other
checkers call a file without operations linearizable. Here, the right answer for it is the error that says so.
If all of its operations have failed, the right answer is unknown.
"""

import argparse
import json
import re
import sys
import tarfile
import time
from collections.abc import Iterator
from pathlib import Path

from engine.checks import HistoryError
from engine.checks.formats import read_histories
from webapp.histories.verdicts import error_sentence, judge
from webapp.text_files import decode_lines

KNOWN = "known.json"


def files_in(folder: Path) -> Iterator[tuple[str, bytes]]:
    """Yield the name and the content of each file with histories."""
    for path in sorted(folder.rglob("*")):
        if path.name.endswith(".tar.gz"):
            with tarfile.open(path) as archive:
                yield from ((member.name, file.read()) for member in archive if (file := archive.extractfile(member)))
        elif path.is_file() and path.name != KNOWN and path.suffix != ".md":
            yield path.relative_to(folder).as_posix(), path.read_bytes()


def check(folder: Path) -> bool:
    """Print a line for each history, and a summary. Return whether everything is as expected."""
    known = json.loads((folder / KNOWN).read_bytes()) if (folder / KNOWN).exists() else {}
    right = wrong = unrated = 0
    for name, content in files_in(folder):
        expected_of_file = {True: "ok", False: "violated", None: None}[known.pop(name, None)]
        began_s = time.process_time()
        for line, history in read_histories(decode_lines(content.splitlines(keepends=True)), name):
            if isinstance(history, HistoryError):
                is_right = (history.code, expected_of_file) == ("no_operations", "ok")
                print(f"{' ' if is_right else '!'} {error_sentence(name, line, history)}")
                right, wrong = right + is_right, wrong + (not is_right)
                continue
            read_s = time.process_time()
            judgment = judge(history)
            word, verdicts = judgment.verdict.word, judgment.keys
            times = f"read in {read_s - began_s:.2f} s, checked in {time.process_time() - read_s:.2f} s"
            in_name = re.search(r"\b(ok|violated)\b", str(history.id))
            expected = expected_of_file or (in_name[0] if in_name else None)
            if expected == "ok" and b":fail" in content and not re.search(rb":(ok|info)\b", content):
                expected = "unknown"
            is_wrong = expected not in (word, None)
            right, wrong, unrated = right + (word == expected), wrong + is_wrong, unrated + (expected is None)
            keys = (
                f"{sum(verdict.word == 'violated' for verdict in verdicts.values())} of {len(verdicts)} keys violated"
            )
            print(f"{'!' if is_wrong else ' '} {history.id}: {word}, {keys}, expected {expected or '?'}, {times}")
            began_s = time.process_time()
    for name in known:
        print(f"! {name} is in {KNOWN}, but not in the folder.")
    wrong += len(known)
    print(f"Histories: {right} as expected, {wrong} not, and {unrated} without an expected verdict.")
    return right > 0 and wrong == 0


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path)
    folder = parser.parse_args().folder
    if not folder.is_dir():
        parser.error(f"there is no folder {folder}")
    sys.exit(0 if check(folder) else 1)


if __name__ == "__main__":
    main()
