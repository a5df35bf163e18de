"""Look up the names of the package, and explain unknown ones."""

from engine.model.spelling import did_you_mean
from quorumscope import _api, protocol

_GET_STARTED = "To get started, see help(quorumscope.Simulation)."


def look_up(name: str, namespace: dict[str, object], *, is_import: bool) -> object:
    """Return an attribute of the package. It's added to its ``namespace``, so it's only looked up once.

    Raises:
        AttributeError: There is no such name. For an import, it's an ImportError, or Python would drop the message.
    """
    if name == "__all__" or name in _api.__all__:
        return namespace.setdefault(name, getattr(_api, name))
    if name in protocol.__all__:
        instead = f"For your own protocol, write quorumscope.protocol.{name}. {_GET_STARTED}"
    else:
        instead = did_you_mean(name, _api.__all__) or _GET_STARTED
    raise (ImportError if is_import else AttributeError)(f"quorumscope has no {name}. {instead}")
