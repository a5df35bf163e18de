"""Find out which statements a test reaches.

Each statement in a function gets a probe, which sets its byte in a file that all processes share, as in AFL. Unlike
tracing, that costs little, and also works in servers that fork, have green threads, or get killed.
"""

import ast
import builtins
import hashlib
import marshal
import os
import runpy
import shutil
import sys
from collections.abc import Iterable
from pathlib import Path
from types import CodeType
from typing import Any

import numpy

from tools.mutations import STARTUP

# The digest of a function's text, and a line within it. Both stay the same if the function moves.
Statement = tuple[bytes, int]


class Probes:
    """Probe ``sources`` in this process and in those that it starts. A set of statements has a bit for each.

    ``numbers`` has the bits from earlier runs, and gets those of new statements.
    """

    def __init__(self, sources: Iterable[Path], numbers: dict[Statement, int], folder: Path) -> None:
        self._folder = folder
        self._number_by_line: dict[Path, dict[int, int]] = {}
        existing: set[int] = set()
        for path in sources:
            source = path.read_text(encoding="utf-8")
            inserter = _ProbeInserter(source, numbers)
            self.store("probed", path, compile(inserter.visit(ast.parse(source)), path, "exec"))
            self._number_by_line[path] = inserter.number_by_line
            existing.update(inserter.number_by_line.values())
        # The statements of functions that have been edited or deleted.
        self.outdated = sum(1 << number for number in numbers.values() if number not in existing)

        (folder / "reached").write_bytes(bytes(len(numbers)))
        runpy.run_path(shutil.copy(STARTUP / "sitecustomize.py", str(folder)))
        os.environ["PYTHONPATH"] = str(folder)
        # Some processes get this path instead of the environment.
        sys.path.insert(0, str(folder))
        self._reached = numpy.frombuffer(vars(builtins)["__reached__"], dtype=numpy.uint8)

    def store(self, version: str, path: Path, code: CodeType) -> Path:
        """Make later imports of ``path`` load ``code``, for as long as the returned file exists."""
        file = self._folder / version / path.relative_to(path.anchor)
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(marshal.dumps(code))
        return file

    def statement_at(self, path: Path, line: int) -> int:
        return 1 << self._number_by_line[path][line]

    def take_reached(self) -> int:
        """Return the statements that have run since the last call."""
        bits = numpy.packbits(self._reached, bitorder="little")
        self._reached.fill(0)
        return int.from_bytes(bits.tobytes(), "little")


class _ProbeInserter(ast.NodeTransformer):
    def __init__(self, source: str, numbers: dict[Statement, int]) -> None:
        self.number_by_line: dict[int, int] = {}
        self._lines = source.split("\n")
        self._numbers = numbers
        # About the current outermost function.
        self._digest = b""
        self._span = range(0)

    def visit(self, node: ast.AST) -> Any:
        if isinstance(node, ast.expr):
            return node
        if not isinstance(node, ast.stmt):
            return self.generic_visit(node)

        span = range(node.lineno, (node.end_lineno or node.lineno) + 1)
        is_in_function = node.lineno in self._span
        if not is_in_function:
            if not isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef):
                return self.generic_visit(node)
            self._span = span
            self._digest = hashlib.sha256("\n".join(self._lines[line - 1] for line in span).encode()).digest()

        number = self._numbers.setdefault((self._digest, node.lineno - self._span.start), len(self._numbers))
        # The statements inside this one then take their own lines.
        self.number_by_line |= dict.fromkeys(span, number)
        self.generic_visit(node)
        is_docstring = isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)
        if is_docstring or not is_in_function:
            return node
        byte = ast.Subscript(ast.Name("__reached__", ast.Load()), ast.Constant(number), ast.Store())
        probe = ast.copy_location(ast.Assign([byte], ast.Constant(1)), node)
        return [ast.fix_missing_locations(probe), node]
