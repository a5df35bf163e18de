"""List the Python API in Markdown, and leave the details to ``help()``. See ``codegen``."""

import inspect
import re
import types
import typing
from collections.abc import Iterable, Iterator
from functools import cache
from typing import Any

import msgspec

import quorumscope
from quorumscope import lab, protocol
from tools import ROOT

_PACKAGES = ("engine", "quorumscope", "webapp")
_EMPTY = inspect.Parameter.empty
# Only other modules of Quorumscope call these methods.
_INTERNAL = {
    "_Operation": "asks_one options own_quorum",
    "Findings": "record",
    "HistoryError": "within at",
    "Increment": "value",
    "Read": "replica",
    "InjectedFault": "is_of_message",
    "Report": "conclusion recording",
    "Verdict": "kind",
}


def table(head: tuple[str, ...], rows: Iterable[tuple[str, ...]]) -> str:
    lines = [f"| {' | '.join(head)} |", f"|{'---|' * len(head)}"]
    lines += [f"| {' | '.join(row)} |" for row in rows]
    return "\n".join(lines) + "\n"


@cache
def topics() -> dict[str, dict[str, Any]]:
    """Return the public objects by name, under the topics that the comments in ``__all__`` give them."""
    source = (ROOT / "quorumscope" / "_api.py").read_text(encoding="utf-8")
    by_topic = {
        topic: {name: getattr(quorumscope, name) for name in re.findall(r'"(\w+)"', names)}
        for topic, names in re.findall(r'^ {4}# (.+)\n((?: {4}"\w+",\n)+)', source, re.M)
    }
    for topic, module in (("Your own protocol", protocol), ("The lab", lab)):
        prefix = module.__name__.removeprefix("quorumscope.")
        by_topic[topic] = {f"{prefix}.{name}": getattr(module, name) for name in module.__all__}
    return by_topic


def _markdown(text: str) -> str:
    """Turn ``code`` and the paths of other pages into Markdown."""
    text = re.sub(r"\bdocs/([\w/-]+\.md)", r"[the guide](../\1)", text.replace("``", "`"))
    # Outside of code, Markdown would take this for HTML.
    return re.sub(r"(`[^`]*`)|<", lambda match: match[1] or "&lt;", text)


def docstring(name: str, api_object: Any) -> str:
    """Return a public name's own docstring. A constant can't have one, so the package's docstring describes it."""
    if inspect.isclass(api_object) or inspect.isfunction(api_object):
        return inspect.cleandoc(api_object.__doc__ or "")
    match = re.search(rf"^ {{4}}{name}: (.*(?:\n {{8}}.*)*)", quorumscope.__doc__ or "", re.M)
    return " ".join(match[1].split()) if match else ""


def _parts(hint: Any) -> Iterator[Any]:
    """Yield everything inside a type, such as its literal values and its ``Meta``."""
    for argument in typing.get_args(hint):
        yield argument
        yield from _parts(argument)


def _choices(field: inspect.Parameter) -> str:
    return ", ".join(f"`{part}`" for part in _parts(field.annotation) if isinstance(part, str))


def _value(value: object) -> str:
    if isinstance(value, str):
        return f'"{value}"'
    if value is msgspec.UNSET:
        return "UNSET"
    return "..." if isinstance(value, msgspec.Struct) or callable(value) else repr(value)


def parameters(api_object: Any) -> list[inspect.Parameter]:
    """Return the parameters of a function or a constructor."""
    if inspect.isclass(api_object) and issubclass(api_object, msgspec.Struct):
        return _struct_parameters(api_object)
    function = api_object.__init__ if inspect.isclass(api_object) else api_object
    if not inspect.isfunction(function):
        return []
    by_name = inspect.signature(function).parameters
    return [parameter for name, parameter in by_name.items() if name not in ("self", "cls")]


def _struct_parameters(struct: type[msgspec.Struct]) -> list[inspect.Parameter]:
    """Return a struct's parameters with the types of its fields. A factory of defaults is replaced by its result."""
    fields = {field.name: field for field in msgspec.structs.fields(struct)}
    result = []
    for name, parameter in inspect.signature(struct).parameters.items():
        if name.startswith("_"):
            continue
        field = fields[name]
        default = parameter.default if field.default_factory is msgspec.NODEFAULT else field.default_factory()
        result.append(parameter.replace(annotation=field.type, default=default))
    return result


def signature(name: str, api_object: Any) -> str:
    """Return how to call a function or a constructor."""
    parts: list[str] = []
    for parameter in parameters(api_object):
        has_star = any(part.startswith("*") for part in parts)
        if parameter.kind is parameter.KEYWORD_ONLY and not has_star:
            parts.append("*")

        if parameter.kind is parameter.VAR_POSITIONAL:
            parts.append(f"*{parameter.name}")
        elif parameter.kind is parameter.VAR_KEYWORD:
            parts.append(f"**{parameter.name}")
        elif parameter.default is _EMPTY:
            parts.append(parameter.name)
        else:
            parts.append(f"{parameter.name}={_value(parameter.default)}")
    prefix = "async " if inspect.iscoroutinefunction(api_object) else ""
    return f"{prefix}{name}({', '.join(parts)})"


def _classes(cls: type) -> list[type]:
    """Return a class, and its bases that the reference doesn't list. It lists those of ``Simulation`` there."""
    public = [api_object for names in topics().values() for api_object in names.values() if inspect.isclass(api_object)]
    listed = [base for base in cls.__mro__[1:] if base in public]
    if cls is not quorumscope.Simulation:
        listed += quorumscope.Simulation.__bases__
    own = [base for base in cls.__mro__ if base.__module__.startswith(_PACKAGES)]
    return [base for base in own if not any(issubclass(other, base) for other in listed)]


def members(cls: type) -> dict[str, Any]:
    """Return the public methods and properties of a class."""
    by_name: dict[str, Any] = {}
    for base in _classes(cls):
        for name, member in vars(base).items():
            is_public = not name.startswith("_") and name not in _INTERNAL.get(base.__name__, "").split()
            # The class's docstring describes its fields, even those that are computed.
            is_field = name in getattr(base, "__dataclass_fields__", ())
            if is_public and not is_field and isinstance(member, types.FunctionType | property | classmethod):
                by_name.setdefault(name, getattr(member, "__func__", member))
    return by_name


def _setting(field: inspect.Parameter) -> tuple[str, ...]:
    """Return a setting's row: its name, its default, and its meaning."""
    *_, meaning = (part.description for part in _parts(field.annotation) if getattr(part, "description", None))
    default = getattr(quorumscope.Simulation().settings, field.name)
    is_explained = all(f" {part}: " in meaning for part in _parts(field.annotation) if isinstance(part, str))
    choices = "" if is_explained else f" Choices: {_choices(field)}."
    return f"`{field.name}`", f"`{_value(default)}`", _markdown(meaning) + choices


def _command(name: str, command: type[msgspec.Struct]) -> Iterator[str]:
    """Describe a command at length, because authors of lessons may have no Python at hand. They need no error codes."""
    text, _, _refusals = _markdown(docstring(name, command)).partition("\n\nRefusals:")
    fields = parameters(command)
    if command is quorumscope.Configure:
        yield f"{text} These defaults are for five nodes."
        yield table(("setting", "default", "meaning"), map(_setting, fields)).rstrip()
        return
    yield f"`{signature(name, command)}`, type `{command.__struct_config__.tag}`"
    # The table of settings has the levels.
    with_choices = [field for field in fields if _choices(field) and not field.name.endswith("level")]
    yield text + "".join(f" Choices for `{field.name}`: {_choices(field)}." for field in with_choices)


def _summary(name: str, api_object: Any, text: str) -> str:
    is_called = inspect.isfunction(api_object) or bool(parameters(api_object))
    first_paragraph = _markdown(text.partition("\n\n")[0])
    return f"`{signature(name, api_object)}`: {first_paragraph}" if is_called else first_paragraph


def python() -> str:
    """Return the text of docs/reference/python.md."""
    parts = [
        "# Python API",
        "<!-- `make generate` generates this page from the docstrings. Don't edit it. -->",
        "These are all public names of `quorumscope`. For types and refusals, use `help()`, as in `help(qs.check)`. For"
        " examples, see [the guide](../guides/python.md). Times in `_us` are whole microseconds of virtual time."
        " Lessons and logs name a command by its type.",
    ]
    for topic, names in topics().items():
        parts.append(f"## {topic}")
        for name, api_object in names.items():
            parts.append(f"### `{name}`")
            if api_object in typing.get_args(quorumscope.Command):
                parts += _command(name, api_object)
            else:
                parts.append(_summary(name, api_object, docstring(name, api_object)))
            # The guide to protocols has the methods that their authors need.
            if inspect.isclass(api_object) and topic != "Your own protocol":
                for short, member in members(api_object).items():
                    if member.__doc__:
                        parts += [f"#### `{name}.{short}`", _summary(short, member, inspect.cleandoc(member.__doc__))]
    return "\n\n".join(parts) + "\n"
