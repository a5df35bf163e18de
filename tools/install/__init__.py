"""Set up a checkout for run.py. Apart from vendor.py, this only imports the standard library."""

import hashlib
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# What static/vendor is built from.
VENDOR_SOURCES = ("package-lock.json", "tools/install/vendor.py")


def hash_files(*patterns: str) -> str:
    """Return a hash of the names and contents of the checkout's files that match these patterns."""
    digest = hashlib.sha256()
    for pattern in patterns:
        for file in sorted(filter(Path.is_file, ROOT.glob(pattern))):
            digest.update(file.relative_to(ROOT).as_posix().encode() + b"\0" + file.read_bytes() + b"\0")
    return digest.hexdigest()
