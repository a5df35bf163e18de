"""Run a replicated database, break it, and see why.

Everything that Quorumscope offers to Python programs is in this module. docs/guides/python.md has examples.
"""

from typing import TYPE_CHECKING

from quorumscope import _installation

_installation.check()

if TYPE_CHECKING:
    from quorumscope._api import *  # noqa: F403
else:
    # The names load on first use. The command also starts here, and `serve` has to patch the standard library before
    # numpy and others import it.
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
