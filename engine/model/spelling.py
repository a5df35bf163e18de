"""Say what was probably meant by an unknown name or a wrong call, in Python and on the command line."""

import inspect
import re
from collections.abc import Callable, Iterable, Mapping
from difflib import get_close_matches
from typing import TYPE_CHECKING, Any, ClassVar

from msgspec import StructMeta

# More choices than this are only listed if there's nothing to suggest.
_CHOICES_LISTED = 12
_SIMILARITY_MIN = 0.7
_TYPO_SIMILARITY = 0.85

# These look like one of our names, but mean something else.
_NOT_TYPOS = ("speed",)

# Arguments that people expect a command to have, and what to write instead.
_NOT_IN_COMMANDS = {
    "latency delay": 'For slower messages, write sim.apply(qs.Slow("n1", factor=20)).',
    "at time when after start duration until for": (
        "A command takes effect now. To wait before the next one, write sim.run_until(sim.now_us + qs.SECOND)."
    ),
}

# What other databases and libraries call our arguments and their values.
_SYNONYMS = {
    "n": (
        "nodes",
        "replicas",
        "replication",
        "replication factor",
        "rf",
        "n val",
        "copies",
        "num replicas",
        "n replicas",
        "replica count",
    ),
    "w": ("write quorum", "acks", "quorum"),
    "r": ("read quorum",),
    "nodes": ("n nodes", "num nodes", "node count", "cluster size", "size", "servers"),
    "clients": ("n clients", "num clients", "concurrency"),
    "seed": ("random state", "random seed", "rng"),
    "level": ("consistency", "consistency level", "cl"),
    "write_level": ("consistency", "consistency level", "cl", "write consistency", "write cl"),
    "read_level": ("read consistency", "read cl"),
    "strategy": ("protocol", "mode", "leader", "algorithm"),
    "client": ("leaderless", "dynamo"),
    "versions": ("vector clocks", "version vectors", "lww", "conflict resolution"),
    "linearizability": ("strong", "strong consistency", "atomic", "stale read", "stale reads"),
    "expected": ("old", "old value", "compare"),
    "no_lost_writes": ("durability", "durable"),
    "convergence": ("eventual", "eventual consistency"),
    "sloppy": ("hinted handoff", "hints"),
    "gossip_every_us": ("gossip", "anti entropy", "gossip interval"),
    "latency": ("delay", "latency ms", "profile"),
    "guarantee": ("model", "consistency", "property"),
    "faults_max": ("max faults",),
    "runs_max": ("max runs", "runs"),
    "via": ("node", "coordinator"),
    "loss": ("drop", "drop rate", "p", "probability"),
    "read_share": ("reads", "read ratio", "read fraction", "write ratio", "write share"),
}

# Values for the examples in error messages.
EXAMPLES = {
    "client": '"A"',
    "key": '"x"',
    "value": '"apple"',
    "node": '"n1"',
    "actor": '"n1"',
    "source": '"A"',
    "target": '"n1"',
    "message": '"m1"',
    "groups": '[["A", "n1"], ["B", "n2", "n3"]]',
    "operations": '[qs.Write("A", "x", "apple"), qs.Read("B", "x")]',
    "faults": '["crash", "loss"]',
    "script": '[qs.Scripted(20 * qs.MS, qs.Crash("n1"))]',
    "command": 'qs.Crash("n1")',
    "name": '"mine"',
    "title": '"My scenario"',
    "claim": '"A write survives a crash."',
    "path": '"history.edn"',
    "at_ms": "[0, 10]",
    "rate": "100",
    "factor": "10",
    "at_us": "20 * qs.MS",
    "skew_us": "20 * qs.MS",
    "duration_us": "3600 * qs.SECOND",
}


def nearest(name: object, choices: Iterable[str]) -> str | None:
    """Return the choice that was probably meant, or None. Case, hyphens, and underscores don't count."""
    by_words = {_words(choice): choice for choice in choices}
    words = _words(str(name))
    if same := _same(str(name), by_words.values()):
        return same
    if words in _NOT_TYPOS:
        return None
    related = [other for other in by_words if _are_related(words, other)]
    matches = get_close_matches(words, related, 1, 0) or get_close_matches(words, by_words, 1, _SIMILARITY_MIN)
    return by_words[matches[0]] if matches else None


def _same(name: str, choices: Iterable[str]) -> str | None:
    """Return the choice of which a name is another spelling, a synonym, or a small typo."""
    by_words = {_words(choice): choice for choice in choices}
    words = _words(name)
    if words in by_words or words in _NOT_TYPOS:
        return by_words.get(words)
    for choice in by_words.values():
        # The stage calls client A Ada.
        is_initial = choice.isupper() and choice == name[:1]
        if is_initial or words in _SYNONYMS.get(_words(choice).replace(" ", "_"), ()):
            return choice
    typos = get_close_matches(words, by_words, 1, _TYPO_SIMILARITY)
    return by_words[typos[0]] if typos else None


def suggestion(name: object, choices: Iterable[str]) -> str:
    """Return sentences such as "Did you mean async? Choose from off, async, blocking."."""
    choices = list(choices)
    listed = f"Choose from {', '.join(choices)}."
    intended = nearest(name, choices)
    if intended is None:
        return listed
    question = f"Did you mean {intended}?"
    return f"{question} {listed}" if 1 < len(choices) <= _CHOICES_LISTED else question


def advice_on(name: str, topics: Mapping[str, str]) -> str | None:
    """Look a name up: as a whole, or else by its words, as in set_latency or SetLatency.

    Each key of ``topics`` lists words, with spaces between them. The first one that fits wins.
    """
    words = _words(re.sub(r"(?<=[a-z])(?=[A-Z])", " ", name)).split()
    return _first_topic(["_".join(words)], topics) or _first_topic(words, topics)


def instead_of(name: str, choices: Iterable[str], topics: Mapping[str, str], otherwise: str = "") -> str:
    """Say what to write in Python instead of an unknown name.

    That's a choice that was clearly meant, or else the name's topic, or else a choice that's only similar. If nothing
    fits, it's ``otherwise``, or by default the list of choices.
    """
    choices = list(choices)
    advice = advice_on(name, topics) or ""
    if same := _same(name, choices):
        shows_use = re.search(rf"\b{same}=", advice)
        return f"Did you mean {same}? {advice}" if shows_use else f"Did you mean {same}?"
    # A name may lack its unit, as timeout does.
    if with_unit := next((choice for choice in choices if choice in (f"{name}_us", f"{name}_ms")), None):
        return f"Did you mean {with_unit}?" + (" Times are in microseconds." if with_unit.endswith("_us") else "")
    intended = nearest(name, choices)
    if not advice:
        return suggestion(name, choices) if intended or (choices and not otherwise) else otherwise
    # Many names start with get, and few have to do with our method of that name.
    is_related = intended not in (None, "get") and _are_related(_words(name), _words(str(intended)))
    if is_related and str(intended).casefold() not in advice.casefold():
        return f"{advice} Or did you mean {intended}?"
    return advice


def _first_topic(words: list[str], topics: Mapping[str, str]) -> str | None:
    forms = {form for word in words for form in (word, word.removesuffix("s"), word.removesuffix("es"))}
    return next((text for listed, text in topics.items() if not forms.isdisjoint(listed.split())), None)


def example_call(function: Callable[..., object]) -> str:
    """Return a call with the required arguments, such as ``qs.Crash(node="n1")`` or ``sim.inspect(node="n1")``."""
    required = [parameter.name for parameter in _parameters(function) if parameter.default is parameter.empty]
    arguments = ", ".join(f"{name}={EXAMPLES.get(name, '...')}" for name in required)
    owner = "sim" if "." in function.__qualname__ else "qs"
    return f"{owner}.{function.__name__}({arguments})"


def wrong_call(
    function: Callable[..., object],
    args: tuple[object, ...],
    kwargs: Mapping[str, object],
    topics: Mapping[str, str],
) -> str:
    """Say why arguments don't fit a function's signature. Return "" if they do."""
    signature = inspect.signature(function)
    names = [parameter.name for parameter in _parameters(function)]
    takes_any = any(parameter.kind is parameter.VAR_KEYWORD for parameter in signature.parameters.values())
    for name in kwargs:
        if name not in names and not takes_any:
            instead = instead_of(name, names, topics)
            # A topic is only a guess, so it mustn't hide the real arguments.
            if 0 < len(names) <= _CHOICES_LISTED and not instead.startswith(("Did you mean", "Choose from")):
                instead = f"Choose from {', '.join(names)}. {instead}"
            return f"There's no argument {name}. {instead}".rstrip()
    try:
        signature.bind(*args, **kwargs)
    except TypeError as error:
        return f"{str(error).capitalize()}."
    return ""


class ExplainsCalls(StructMeta):
    """The metaclass of structs that users create. If the arguments don't fit, the TypeError says what to write."""

    if not TYPE_CHECKING:

        def __call__(cls, *args: Any, **kwargs: Any) -> Any:  # noqa: N805 (it's a metaclass)
            try:
                return StructMeta.__call__(cls, *args, **kwargs)
            except TypeError as error:
                problem = wrong_call(cls, args, kwargs, _NOT_IN_COMMANDS) or f"{error}."
                has_example = not example_call(cls).endswith("()") or not cls.__struct_fields__
                example = f" A valid call is {example_call(cls)}." if has_example else ""
                error.args = (f"{cls.__name__}: {problem}{example}",)
                # A notebook then only shows the caller's line.
                error.__traceback__ = None
                raise


class ExplainsAttributes:
    """A base for objects that users explore. For an unknown attribute, the error says what to write instead."""

    __slots__ = ()
    # For ``instead_of``.
    _advice: ClassVar[Mapping[str, str]] = {}

    def _instead_of(self, name: str) -> str:
        public = [other for other in dir(self) if not other.startswith("_")]
        return instead_of(name, public, self._advice)

    # Otherwise, type checkers would accept any name.
    if not TYPE_CHECKING:

        def __getattr__(self, name: str) -> Any:
            raise self._unknown(name)

        def __getitem__(self, key: object) -> Any:
            instead = f"Write .{key}." if key in dir(self) else self._instead_of(str(key))
            raise TypeError(f"{type(self).__name__} has attributes, not items. {instead}")

    def _unknown(self, name: str) -> AttributeError:
        # Pickle and notebooks probe for many private names.
        instead = "" if name.startswith("_") else f" {self._instead_of(name)}"
        return AttributeError(f"{type(self).__name__} has no attribute {name}.{instead}")


def _parameters(function: Callable[..., object]) -> list[inspect.Parameter]:
    parameters = inspect.signature(function).parameters.values()
    return [each for each in parameters if each.name != "self" and each.kind is not each.VAR_KEYWORD]


def _words(name: str) -> str:
    return name.casefold().replace("-", " ").replace("_", " ").strip()


def _are_related(words: str, others: str) -> bool:
    """Return True if one name is a part of the other, as timeout is of timeout_us, and rows is of get_rows."""
    return f" {words} " in f" {others} " or f" {others} " in f" {words} "
