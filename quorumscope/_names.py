"""Look up the names of the package: the public ones, those of earlier versions, and unknown ones."""

from engine.counterexamples import SearchSpace
from engine.model.spelling import did_you_mean
from quorumscope import _api, protocol
from quorumscope._errors import deprecated

# By old name: the object, and what to write instead.
_OLD: dict[str, tuple[object, str]] = {
    "SearchSpace": (SearchSpace, "its fields and settings as keywords of find, as in qs.find(nodes=3, w=1),"),
    **{name: (getattr(protocol, name), f"quorumscope.protocol.{name}") for name in protocol.__all__},
    # These two are also the first guesses of people who only want a cluster.
    "Client": (
        protocol.Client,
        "qs.Simulation(clients=3) for a cluster, or quorumscope.protocol.Client for a protocol,",
    ),
    "Node": (protocol.Node, "qs.Simulation(nodes=3) for a cluster, or quorumscope.protocol.Node for a protocol,"),
}


class _StarredName(str):
    """An old name in ``__all__``. ``import *`` still gets it, but without a warning, because it may not be used."""

    __slots__ = ()


def look_up(name: str, namespace: dict[str, object], *, is_import: bool) -> object:
    """Return an attribute of the package. A public one is added to its ``namespace``, so it's only looked up once.

    Raises:
        AttributeError: There is no such name. For an import, it's an ImportError, or Python would drop the message.
    """
    if name == "__all__":
        return [*_api.__all__, *map(_StarredName, _OLD)]
    if name in _api.__all__:
        return namespace.setdefault(name, getattr(_api, name))
    if name in _OLD:
        thing, instead = _OLD[name]
        # An import asks twice: first whether the name exists, and then for its value.
        if not is_import and not isinstance(name, _StarredName):
            deprecated(f"quorumscope.{name}", instead, calls=2)
        return thing
    instead = did_you_mean(name, _api.__all__) or "To get started, see help(quorumscope.Simulation)."
    raise (ImportError if is_import else AttributeError)(f"quorumscope has no {name}. {instead}")
