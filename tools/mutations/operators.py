"""List the mutations of a file, and apply one to the running process."""

import difflib
import functools
import gc
import inspect
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from types import CodeType, FunctionType

import libcst as cst
from libcst.metadata import MetadataWrapper, PositionProvider
from mutmut.mutation.mutators import mutation_operators

# These would flatter the score. The first two nearly always crash, and the others repeat "string.wrap".
_TRIVIAL_OPERATORS = {"assignment", "argument.removal", "string.lower", "string.upper"}


@dataclass(frozen=True)
class Mutation:
    """One change inside a function: ``replacement`` takes the place of ``original``."""

    path: Path
    module: cst.Module
    # The qualified name of the outermost function around the change, such as "Acceptor.on_commit".
    function: str
    line: int
    original: cst.CSTNode
    replacement: cst.CSTNode

    @functools.cached_property
    def code(self) -> CodeType:
        """The mutated file, compiled."""
        mutated = cst.ensure_type(self.module.deep_replace(self.original, self.replacement), cst.Module)
        return compile(mutated.code, self.path, "exec")

    def describe(self) -> str:
        """Say what changes. This has no line number, so it stays the same while other code is edited."""
        before = self._lines_of(self.original)
        after = self._lines_of(self.replacement)
        changes = [line for line in difflib.ndiff(before, after) if line.startswith(("-", "+"))]
        context = self.path.read_text(encoding="utf-8").splitlines()[self.line - 1].strip()
        return "\n    ".join([f"{self.function}: {context}", *changes])

    def _lines_of(self, node: cst.CSTNode) -> list[str]:
        return [line.strip() for line in self.module.code_for_node(node).splitlines()]

    def apply(self, loaded: list[FunctionType]) -> None:
        """Give the function its mutated code, if it's among the ``loaded`` ones.

        What the function has computed already, such as a table at the top of a module, stays as it is.
        """
        originals = self._versions_in(compile(self.path.read_bytes(), self.path, "exec"))
        mutants = self._versions_in(self.code)
        # A property's getter and setter have the same name.
        mutant_by_line = {old.co_firstlineno: new for old, new in zip(originals, mutants, strict=True)}
        for function in loaded:
            code = function.__code__
            if code.co_qualname == self.function and Path(code.co_filename) == self.path:
                # A method that has lost its call of super() still has the closure for it.
                function.__code__ = mutant_by_line[code.co_firstlineno].replace(co_freevars=code.co_freevars)

    def _versions_in(self, module: CodeType) -> list[CodeType]:
        return [code for code in _nested_code(module) if code.co_qualname == self.function]


def loaded_functions(folder: Path) -> list[FunctionType]:
    """Return this process's functions from a folder, including those that a decorator hides."""
    gc.unfreeze()
    functions = [function for function in gc.get_objects() if type(function) is FunctionType]
    gc.freeze()
    return [function for function in functions if function.__code__.co_filename.startswith(str(folder))]


def mutations_of(path: Path) -> list[Mutation]:
    """Return every mutation of the functions in a Python file."""
    wrapper = MetadataWrapper(cst.parse_module(path.read_text(encoding="utf-8")), unsafe_skip_copy=True)
    positions = wrapper.resolve(PositionProvider)
    mutations = []
    for name, function in _functions(wrapper.module):
        for node in _executed_nodes(function.body):
            for replacement in _replacements(node):
                line = positions[node].start.line
                mutations.append(Mutation(path, wrapper.module, name, line, node, replacement))
    return mutations


def _replacements(node: cst.CSTNode) -> Iterator[cst.CSTNode]:
    for node_type, name, operator in mutation_operators:
        if isinstance(node, node_type) and name not in _TRIVIAL_OPERATORS:
            yield from operator(node)

    # mutmut has no operators for what's easiest to forget: a part of a condition, a special case, or a step.
    match node:
        case cst.BooleanOperation():
            for operand in (node.left, node.right):
                yield operand.with_changes(lpar=[*node.lpar, *operand.lpar], rpar=[*operand.rpar, *node.rpar])
        case cst.CompIf():
            yield node.with_changes(test=cst.Name("True"))
        case cst.Expr(value=cst.Call()) | cst.Continue() | cst.Return(value=None) | cst.Raise() | cst.Del():
            yield cst.Pass()
        case cst.Assign(targets=[cst.AssignTarget(target=cst.Attribute() | cst.Subscript())]):
            yield cst.Pass()


def _functions(node: cst.CSTNode, prefix: str = "") -> Iterator[tuple[str, cst.FunctionDef]]:
    """Yield the outermost functions and methods, with their qualified names."""
    for child in node.children:
        if isinstance(child, cst.FunctionDef):
            yield prefix + child.name.value, child
        elif isinstance(child, cst.ClassDef):
            yield from _functions(child.body, f"{prefix}{child.name.value}.")


def _executed_nodes(node: cst.CSTNode) -> Iterator[cst.CSTNode]:
    """Yield a node and everything in it, apart from types and assertions, which decide nothing."""
    if isinstance(node, cst.Annotation | cst.Assert):
        return
    yield node
    for child in node.children:
        yield from _executed_nodes(child)


def _nested_code(code: CodeType) -> Iterator[CodeType]:
    for inner in filter(inspect.iscode, code.co_consts):
        yield inner
        yield from _nested_code(inner)
