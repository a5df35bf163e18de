"""Run a replicated database, break it, and see why.

Everything that Quorumscope offers to Python programs is in this module. docs/guides/python.md has examples.

Attributes:
    MS: A millisecond, in microseconds. The engine counts time in whole microseconds, so write ``20 * MS``.
    SECOND: A second, in microseconds.
    SCENARIOS: The built-in scenarios: a dict from each name to its ``Scenario``. ``quorumscope scenarios`` lists them.
    Command: The union of all commands. To send one, call ``Simulation.apply``. Each lists the codes of its
        refusals. Any command can also be refused as ``invalid``.
    ENGINE_VERSION: The version of the engine's behavior, as a whole number. Each log records it.
    __version__: The version of Quorumscope, as text.
"""

from typing import TYPE_CHECKING

from quorumscope import _installation

_installation.check()

if TYPE_CHECKING:
    from quorumscope._api import *  # noqa: F403
else:
    # The names load on first use. The command also starts here, and `serve` has to patch the standard library before
    # anything else imports it.
    def __getattr__(name: str) -> object:
        if not name.startswith("_") or name in ("__all__", "__version__"):
            # The search path may have changed since the import.
            _installation.check()
            from quorumscope import _api

            if name == "__all__" or name in _api.__all__:
                return globals().setdefault(name, getattr(_api, name))
        raise AttributeError(f"module 'quorumscope' has no attribute {name!r}")

    def __dir__() -> list[str]:
        return __getattr__("__all__")
