"""Protocols from the operator's files (docs/guides/engine-protocol.md). No code ever comes from a visitor."""

import hashlib
import sys
import traceback
from collections.abc import Iterable
from pathlib import Path
from types import ModuleType
from typing import Any

from engine.cluster import PROTOCOLS
from webapp.text_files import NotUtf8, file_text

# The code of each loaded file, by its path. Child processes get this, because the file may have changed by then.
SOURCES: dict[str, str] = {}


class BadProtocol(Exception):
    """A protocol's file can't be used. The message says where, and why."""


def load_protocols(files: Iterable[Path]) -> list[str]:
    """Run some files, and return the names of the protocols that they register. Raises BadProtocol."""
    count_at_start = len(PROTOCOLS)
    unique_files = dict.fromkeys(str(path.resolve()) for path in files)
    for file in unique_files:
        count_before_file = len(PROTOCOLS)
        try:
            run_source(file, file_text(Path(file)))
        except NotUtf8 as error:
            raise BadProtocol(f"{file}: {error}") from None
        except (Exception, SystemExit) as error:
            raise BadProtocol(f"{where(error) or file}: {type(error).__name__}: {error}") from error
        if len(PROTOCOLS) == count_before_file:
            raise BadProtocol(f"{file}: it registers no protocol. Put @register_protocol above its class.")
    return list(PROTOCOLS)[count_at_start:]


def run_source(file: str, source: str) -> None:
    """Run a file's code as a module. A fork finds its classes by the module's name, so each file needs its own."""
    name = f"protocol_{hashlib.sha256(source.encode()).hexdigest()[:16]}"
    module = sys.modules[name] = ModuleType(name)
    module.__file__ = file
    SOURCES[file] = source
    exec(compile(source, file, "exec"), vars(module))


def where(error: BaseException) -> str:
    """Return the last line of a loaded file that led to an error, such as "chain.py, line 7", or ""."""
    frames = [frame for frame in traceback.extract_tb(error.__traceback__) if frame.filename in SOURCES]
    return f"{Path(frames[-1].filename).name}, line {frames[-1].lineno}" if frames else ""


def described_protocols() -> list[dict[str, Any]]:
    """Return what each protocol has, for static/js/lib/protocols.js. The default comes first."""
    fields = ("name", "has_leader", "has_coordinator", "can_change_members", "has_compare_and_set")
    descriptions = []
    for protocol in PROTOCOLS.values():
        own_defaults = {setting.name: setting.default for setting in protocol.own_settings}
        description = {field: getattr(protocol, field) for field in fields}
        description["settings"] = ["strategy", "latency", "distance_us", *protocol.settings, *own_defaults]
        description["own"] = own_defaults
        descriptions.append(description)
    return descriptions
