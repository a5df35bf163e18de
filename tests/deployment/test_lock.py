"""The locks work on laptops without a compiler."""

import json
import os
import re
import subprocess
import sys
from itertools import product
from pathlib import Path

import pytest

from tests.support import ROOT

PYTHONS = re.findall(r"Python :: (3\.\d+)", (ROOT / "pyproject.toml").read_text())
WINDOWS, WINDOWS_ON_ARM = "x86_64-pc-windows-msvc", "aarch64-pc-windows-msvc"
INTEL_MAC, ARM_MAC = "x86_64-apple-darwin", "aarch64-apple-darwin"
OLDEST_MACOS = "12.0"

# build-site.txt contains run.txt and build.txt.
# The combinations of a lock, a system, and a Python that lack a wheel.
NEED_A_COMPILER = {
    # What mutmut depends on
    *product(["test"], [WINDOWS_ON_ARM, INTEL_MAC], PYTHONS),
}
CASES = [
    case
    for case in product(["build-site", "site", "test"], [WINDOWS, WINDOWS_ON_ARM, INTEL_MAC, ARM_MAC], PYTHONS)
    if case not in NEED_A_COMPILER
]


@pytest.mark.release("install")
@pytest.mark.parametrize(("lock", "system", "python"), CASES)
def test_every_locked_package_has_a_wheel(lock: str, system: str, python: str, tmp_path: Path) -> None:
    command = [Path(sys.executable).with_name("uv"), "--system-certs", "pip", "install", "--dry-run"]
    command += ["--python", sys.executable, "--python-platform", system, "--python-version", python]
    command += ["--only-binary", ":all:", "--require-hashes", "--requirement", f"requirements/{lock}.txt"]
    environment = os.environ | {"MACOSX_DEPLOYMENT_TARGET": OLDEST_MACOS}
    subprocess.run([*command, "--target", tmp_path], cwd=ROOT, env=environment, check=True)


def test_every_native_npm_tool_is_locked_for_windows_and_macs() -> None:
    """npm can leave out the builds for other systems when it adds a package."""
    packages = json.loads((ROOT / "package-lock.json").read_text())["packages"]
    builds = {name.removeprefix("node_modules/"): package for name, package in packages.items() if "cpu" in package}
    tools = {name: package for name, package in packages.items() if "optionalDependencies" in package}
    assert "node_modules/esbuild" in tools

    for name, tool in tools.items():
        own_builds = [builds[build] for build in tool["optionalDependencies"] if build in builds]
        systems = {system for build in own_builds for system in product(build["os"], build["cpu"])}
        assert systems >= set(product(["win32", "darwin"], ["x64", "arm64"])), name
