"""Say how to install the libraries that only some features need."""

import sys

from webapp import system
from webapp.paths import LOCKS


def install_command(lock: str) -> str:
    """Return the command that adds a file of requirements/ to this Python, which often isn't the one in PATH."""
    return system.command_line(sys.executable, "-m", "pip", "install", "-r", str(LOCKS / f"{lock}.txt"))
