"""Published figures and generated histories. README.md has their sources."""

from pathlib import Path

DATA = Path(__file__).parent
