"""Build a site that needs no server: a folder of pages, and a Python runtime for the browser."""

import hashlib
from pathlib import Path
from typing import TypeAlias

# The content of files by their relative path, with forward slashes.
Files: TypeAlias = dict[str, bytes]


class CannotBuild(Exception):
    """The site can't be built. The message says why, and what to do."""


def read_files(folder: Path, pattern: str = "**/*") -> Files:
    files = sorted(file for file in folder.glob(pattern) if file.is_file())
    return {file.relative_to(folder).as_posix(): file.read_bytes() for file in files}


def write_files(folder: Path, files: Files) -> None:
    for name, content in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(content)


def below(folder: str, files: Files) -> Files:
    """Return the files inside a folder, whose name is empty or ends in a slash."""
    return {folder + name: content for name, content in files.items()}


def content_hash(files: Files) -> str:
    return hashlib.sha256(b"\0".join(name.encode() + b"\0" + files[name] for name in sorted(files))).hexdigest()[:12]
