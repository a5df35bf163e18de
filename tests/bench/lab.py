"""Change one line of the lab's solutions at a time, and count how often wrong code passes.

Each change that passes is checked again, much longer and with other seeds. With the defaults, that takes hours.
"""

import argparse
import ast
import random
import re
import time
from collections import Counter
from collections.abc import Iterator

from engine.lab.findings import investigate
from engine.lab.runtime.data import Mistake
from engine.lab.runtime.exercise import Rubric
from engine.lab.runtime.program import Program
from engine.lab.search.examine import examine
from webapp.lab.exercises import Exercise, exercises

REPLACEMENTS = {
    r" > ": (" >= ", " < ", " != "),
    r" < ": (" <= ", " > ", " != "),
    r" == ": (" >= ", " > ", " <= "),
    r" is not ": (" is ",),
    r"\bmax\(": ("min(",),
    r"\ball\(": ("any(",),
    r" \+ 1": ("", " + 2", " - 1"),
    r" \+= 1": (" = 1", " -= 1"),
    r"self\.majority": ("1", "2", "self.majority - 1", "self.majority + 1", "len(self.nodes)"),
    r"len\(self\.nodes\)": ("1", "3", "self.majority"),
    r"self\.name": ('""',),
    r"self\.peers": ("self.peers[:1]", "self.peers[:2]", "self.nodes"),
    r"\bkey(?=[\],)])": ('"x"',),
    r"\[0\]": ("[-1]", "[0][0]"),
    r"(?<=> )(.+)(?=:$)": ("EMPTY[0]",),
    r"(?<=if ).+(?=:$)": ("True", "False"),
    r"accepted or value": ("value", "value or accepted"),
    r"return False": ("return True",),
    r"dict\(self\.disk\)": ("{}", "self.disk"),
    r"self\.cache": ("self.disk",),
    r"self\.disk": ("self.cache",),
    r"\.setdefault\(": (".__setitem__(",),
    r"\breplies(?=[,:])": ("replies[:1]", "replies[1:]"),
}


def mutants_of(source: str) -> Iterator[tuple[str, str]]:
    """Yield the changed line and the changed code. Only the bodies of methods change."""
    lines = source.splitlines()
    functions = [
        node for node in ast.walk(ast.parse(source)) if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef)
    ]
    for statement in (node for function in functions for node in ast.walk(function) if node is not function):
        if not isinstance(statement, ast.stmt):
            continue
        line = lines[statement.lineno - 1]
        changed = [
            line[: found.start()] + new + line[found.end() :]
            for pattern, options in REPLACEMENTS.items()
            for found in re.finditer(pattern, line)
            for new in options
            if "cache" in source or "cache" not in new
        ]
        if isinstance(statement, ast.Assign | ast.AugAssign | ast.Expr | ast.Break):
            changed.append(" " * statement.col_offset + "pass")
        for new in changed:
            code = "\n".join([*lines[: statement.lineno - 1], new, *lines[statement.lineno :]])
            yield f"{statement.lineno}: {new.strip()}", code


def fails_with_other_seeds(exercise: Exercise, code: str, times: int) -> bool:
    program, rubric = Program(code), Rubric(exercise.file)
    checks = list(rubric.checks)
    try:
        for seed in range(1, times + 1):
            results = [examine(program, rubric, check, seed) for check in checks]
            if any(result.run for result in results):
                return True
            # Trying every order again would find nothing new.
            checks = [result.check for result in results if not result.states]
    except Mistake:
        return True
    return False


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--changes", type=int, default=300)
    parser.add_argument("--times", type=int, default=100, help="how much longer to check the changes that pass")
    parser.add_argument("--short", action="store_true", help="only show that it works")
    options = parser.parse_args()
    count, times = (10, 1) if options.short else (options.changes, options.times)
    mutants = [(exercise, *mutant) for exercise in exercises().values() for mutant in mutants_of(exercise.solution)]
    survivors, rows, words = [], [], Counter[str]()
    for exercise, line, code in random.Random(1).sample(mutants, count):
        findings = investigate(code, exercise.file)
        is_mistake = findings.problem and findings.problem.code.startswith("exercise.mistake.")
        words["raise" if is_mistake else findings.word] += 1
        survivors += [(exercise, line, code)] * (findings.word == "ok")
        if findings.charts and not is_mistake and exercise.name != "gossip":
            rows.append(len(findings.charts[0].rows))
    print(f"{count} of {len(mutants)} changes: {dict(words)}")
    print(
        f"Registers and Paxos: {sum(size <= 10 for size in rows)} of {len(rows)} failures have at most 10 rows",
        flush=True,
    )
    wrong = 0
    for exercise, line, code in survivors:
        start = time.process_time()
        wrong += (is_wrong := fails_with_other_seeds(exercise, code, times))
        seconds = time.process_time() - start
        print(f"  {'WRONG' if is_wrong else 'passes'} after {seconds:.0f} s: {exercise.name}, line {line}", flush=True)
    print(f"{wrong} of {count} changes pass, and fail when checked {times} times as long")


if __name__ == "__main__":
    main()
