"""How fast is the linearizability checker, and how does its time grow? (``python -m tests.bench.checker``)

With ``--baseline``, it compares this checkout with another one instead, on history files or a generated key-value log.
"""

import argparse
import os
import random
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path
from tempfile import TemporaryDirectory

from engine.checks import Operation, Verdict, linearizable
from engine.checks.linearizability.monitor import Monitor

CLIENTS = 10
CHECKOUT = Path(__file__).parents[2]

# Each program prints its verdicts, and its CPU time in seconds to standard error.
_COMMAND = """
import atexit, sys, time
atexit.register(lambda: print(time.process_time(), file=sys.stderr))
from quorumscope.__main__ import main
main(["check", *sys.argv[1:]])
"""
_API = """
import sys, time
from quorumscope import check, read_histories
began = {began}
verdicts = [check(history) for path in sys.argv[1:] for history in read_histories(path)]
print(time.process_time() - began, file=sys.stderr)
print([(verdict.word, verdict.code, verdict.witness) for verdict in verdicts])
"""
PROGRAMS = {
    "quorumscope check, with its start-up": _COMMAND,
    "read_histories and check, with the start-up": _API.format(began="0"),
    "read_histories and check": _API.format(began="time.process_time()"),
}


def history(count: int, seed: int = 1) -> list[Operation]:
    """Return a linearizable history of ten clients and one key. Each operation takes effect at a random moment."""
    lots = random.Random(seed)
    free = [0] * CLIENTS
    drawn: list[tuple[int, int, int, int, bool]] = []
    for number in range(count):
        client = number % CLIENTS
        start = free[client] + lots.randrange(1, 50)
        end = start + lots.randrange(1, 100)
        free[client] = end + 1
        drawn.append((lots.randint(start, end), start, end, client, lots.random() < 0.5))
    value: int | None = None
    operations: list[Operation] = []
    for number, (_, start, end, client, writes) in enumerate(sorted(drawn)):
        value = number if writes else value
        operations.append(Operation(f"op{number}", str(client), "write" if writes else "read", "x", value, start, end))
    return operations


def with_one_bad_read(operations: list[Operation]) -> list[Operation]:
    """Make the last read return the first value that was read."""
    reads = [place for place, op in enumerate(operations) if op.kind == "read" and op.value is not None]
    old, last = operations[reads[0]], operations[reads[-1]]
    bad = Operation(last.id, last.client, "read", "x", old.value, last.start_us, last.end_us)
    return [*operations[: reads[-1]], bad, *operations[reads[-1] + 1 :]]


def key_value_log(count: int) -> str:
    """Return about ``count`` events of 50 clients and 10 keys, as in Porcupine's tests. A few reads are stale."""
    lots = random.Random(1)
    texts = {str(key): ["", ""] for key in range(10)}
    pending: dict[int, tuple[str, str, str]] = {}
    lines: list[str] = []
    for number in range(count):
        client = lots.randrange(50)
        if client in pending:
            event_type = "ok"
            f, key, value = pending.pop(client)
            if f == "get":
                value = texts[key][-2 if lots.random() < 0.1 else -1]
            else:
                texts[key].append(texts[key][-1] + value if f == "append" else value)
        else:
            event_type = "invoke"
            (f,) = lots.choices(("get", "append", "put"), weights=(9, 9, 2))
            key = lots.choice(list(texts))
            value = "" if f == "get" else f"x {client} {number} y"
            pending[client] = f, key, value
        lines.append(f'{{:process {client}, :type :{event_type}, :f :{f}, :key "{key}", :value "{value}"}}\n')
    return "".join(lines)


def live(operations: list[Operation]) -> Verdict:
    """Feed the live monitor each invocation and response in order."""
    events = [(op.start_us, 0, place) for place, op in enumerate(operations)]
    events += [(op.end_us or 0, 1, place) for place, op in enumerate(operations)]
    monitor = Monitor()
    for _, ends, place in sorted(events):
        if ends:
            monitor.observe(operations[place])
        else:
            monitor.begin(operations[place])
    return monitor.verdict


def seconds(check: Callable[[list[Operation]], Verdict], operations: list[Operation], expected: str) -> float:
    """Return the best time of three."""
    best = float("inf")
    for _ in range(3):
        began = time.perf_counter()
        verdict = check(operations)
        best = min(best, time.perf_counter() - began)
        assert verdict.word == expected, verdict
    return best


def run_program(program: str, checkout: Path, files: list[Path], cache: Path) -> tuple[float, bytes]:
    """Return the CPU time in seconds and the output of a program that uses a checkout's code."""
    # As in an installation, the modules are only compiled once.
    environment = os.environ | {"PYTHONDONTWRITEBYTECODE": "", "PYTHONPYCACHEPREFIX": str(cache)}
    arguments = [sys.executable, "-c", program, *files]
    process = subprocess.run(arguments, cwd=checkout, env=environment, capture_output=True, check=False)
    *errors, last_line = process.stderr.decode(errors="replace").splitlines()
    if errors:
        sys.exit("\n".join([f"In {checkout}:", *errors, last_line]))
    return float(last_line), process.stdout


def compare(baseline: Path, files: list[Path], rounds: int) -> None:
    """Print the best CPU times of both checkouts. They take turns, so that a busy machine slows down both."""
    with TemporaryDirectory() as name:
        folder = Path(name)
        if not files:
            files = [folder / "history.edn"]
            files[0].write_text(key_value_log(4_000), encoding="utf-8", newline="\n")
        for label, program in PROGRAMS.items():
            turns = [[run_program(program, one, files, folder) for one in (baseline, CHECKOUT)] for _ in range(rounds)]
            (old_s, old_output), (new_s, new_output) = (min(runs) for runs in zip(*turns, strict=True))
            output = "the same output" if old_output == new_output else "ANOTHER OUTPUT"
            print(f"{label}: {new_s:.3f} s, baseline {old_s:.3f} s, {old_s / new_s:.2f} times as fast, {output}")


def main() -> None:
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument("--short", action="store_true", help="only check that the benchmark works")
    options.add_argument("--baseline", type=Path, metavar="DIR", help="an older checkout, to compare this one with")
    options.add_argument("files", type=Path, nargs="*", metavar="FILE", help="the histories for --baseline")
    args = options.parse_args()
    if args.baseline:
        if not (args.baseline / "quorumscope").is_dir():
            options.error(f"{args.baseline} isn't a checkout")
        compare(args.baseline, [file.resolve() for file in args.files], rounds=2 if args.short else 8)
        return
    if args.files:
        options.error("files need --baseline")

    most = 2_000 if args.short else 100_000
    big, bad = history(most), with_one_bad_read(history(most // 5))
    checks: dict[str, Callable[[list[Operation]], Verdict]] = {"offline": linearizable, "monitor": live}
    for name, check in checks.items():
        print(f"{name}: {len(big):,} operations {seconds(check, big, 'ok'):.3f} s")
        print(f"{name}: {len(bad):,} operations, one bad read {seconds(check, bad, 'violated'):.3f} s")
        sizes = (most // 10 * factor for factor in (1, 2, 4, 8))
        print(
            f"{name}: growth", "; ".join(f"{size:,} in {seconds(check, history(size), 'ok'):.3f} s" for size in sizes)
        )


if __name__ == "__main__":
    main()
