"""Download packages from the registries that the user has set up, check their hashes, and keep them in a cache."""

import base64
import hashlib
import io
import os
import subprocess
import sys
import tarfile
import tempfile
from collections.abc import Callable
from contextlib import suppress
from importlib.util import find_spec
from pathlib import Path

from webapp.extras import install_command
from webapp.static_site import CannotBuild, Files

# These belong together: a wheel fits one version of Python and one of Emscripten.
PYODIDE_VERSION = "314.0.8"
PYODIDE = ("pyodide", PYODIDE_VERSION, "sha256-mlJwTgrlsHqqy45P7Z8WWOgCRpSgeGlepFrHne5M78s=")
MSGSPEC = ("msgspec==0.23.0", "--python-version=3.14", "--platform=pyemscripten_2026_0_wasm32")
MSGSPEC_INTEGRITY = "sha256-GDb1Cth+fFZgC2SKG3XDu8zmKDXLH0iUNfxf7o0GiDE="


def npm_package(name: str, version: str, integrity: str) -> Files:
    """Return the files of a package. Raises CannotBuild."""

    def download() -> bytes:
        _require("packageurl", "truststore")
        from webapp.static_site import npm

        return npm.download(name, version)

    files = {}
    with tarfile.open(fileobj=io.BytesIO(cached(name, integrity, download))) as archive:
        for member in archive:
            if file := archive.extractfile(member):
                files[member.name.partition("/")[2]] = file.read()
    return files


def msgspec_wheel() -> bytes:
    """Return the wheel of msgspec for Pyodide. Raises CannotBuild."""

    def download() -> bytes:
        with tempfile.TemporaryDirectory() as work:
            options = ("--no-deps", "--only-binary=:all:")
            run_tool("download msgspec from PyPI", Path(work), "pip", "download", *options, *MSGSPEC)
            return next(Path(work).iterdir()).read_bytes()

    return cached("msgspec", MSGSPEC_INTEGRITY, download)


def cached(name: str, integrity: str, download: Callable[[], bytes]) -> bytes:
    """Return a package from the user's cache, or download it. Raises CannotBuild.

    ``integrity`` is a hash as in package-lock.json: the algorithm, a hyphen, and the digest in Base64.
    """
    algorithm, _, digest = integrity.partition("-")
    expected = base64.b64decode(digest)
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "quorumscope"
    file = cache / expected.hex()[:32]
    with suppress(OSError):
        content = file.read_bytes()
        if hashlib.new(algorithm, content).digest() == expected:
            return content
    content = download()
    if hashlib.new(algorithm, content).digest() != expected:
        raise CannotBuild(f"The download of {name} has the wrong hash, so check your registry and your proxy.")
    # A user without a home folder does without the cache.
    with suppress(OSError):
        cache.mkdir(parents=True, exist_ok=True)
        file.write_bytes(content)
    return content


def run_tool(purpose: str, folder: Path, module: str, *arguments: str) -> None:
    """Run a Python module in a folder. Raises CannotBuild with its output."""
    _require(module)
    command = [sys.executable, "-X", "utf8", "-m", module, *arguments]
    process = subprocess.run(command, cwd=folder, capture_output=True, encoding="utf-8", check=False)
    if process.returncode:
        raise CannotBuild(f"cannot {purpose}:\n{(process.stdout + process.stderr).strip()}")


def _require(*modules: str) -> None:
    if not all(map(find_spec, modules)):
        raise CannotBuild(f"building a site needs more tools. Run: {install_command('build-site')}")
