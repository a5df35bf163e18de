"""Run a replicated database, break it, and see why.

docs/guides/python.md has examples. To write a protocol, see the modules ``lab`` and ``protocol``.

Attributes:
    MS: A millisecond, in microseconds. The engine counts time in whole microseconds, so write ``20 * MS``.
    SECOND: A second, in microseconds.
    SCENARIOS: The built-in scenarios: a dict from each name to its ``Scenario``. ``quorumscope scenarios`` lists them.
    Command: The union of all commands. To send one, call ``Simulation.apply``. Each docstring lists its
        refusals. Any command can also be refused as ``invalid``.
    ENGINE_VERSION: The version of the engine's behavior, as a whole number. Each log records it.
    __version__: The version of Quorumscope, as text.
"""

import importlib
import sys
from typing import TYPE_CHECKING

from quorumscope import _installation

_installation.check()

_MODULES = ("lab", "protocol")

if TYPE_CHECKING:
    from quorumscope._api import *  # noqa: F403
else:
    # The names load on first use. The command also starts here, and `serve` has to patch the standard library before
    # anything else imports it.
    def __getattr__(name: str) -> object:
        if name.startswith("_") and name not in ("__all__", "__version__"):
            raise AttributeError(f"module 'quorumscope' has no attribute {name!r}")
        # The search path may have changed since the import.
        _installation.check()
        if name in _MODULES:
            return importlib.import_module(f"quorumscope.{name}")
        from quorumscope._names import look_up

        # For `from quorumscope import name`, this function of importlib first asks whether the name exists.
        is_import = sys._getframe(1).f_code.co_name == "_handle_fromlist"
        return look_up(name, globals(), is_import=is_import)

    def __dir__() -> list[str]:
        from quorumscope import _api

        return [*_api.__all__, *_MODULES]
