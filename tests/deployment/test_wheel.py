"""Build and install a real wheel as a user would, and check what tracked files contain."""

import ast
import hashlib
import json
import os
import re
import shutil
import subprocess
import sys
import tomllib
import venv
import zipfile
from importlib.metadata import packages_distributions
from pathlib import Path

import pytest
from packaging.requirements import Requirement
from packaging.utils import canonicalize_name

import webapp
from tests.support import ROOT

STAMPED_FILES = ("package-lock.json", "hatch_build.py")

PACKAGES = ("engine", "quorumscope", "webapp")
FOLDERS = (*PACKAGES, ".ci", ".github", "docs", "requirements", "static", "templates", "tests")
AT_THE_TOP = ("*.md", "*.json*", "*.toml", "*.yml", ".gitignore", ".npmrc", "hatch_build.py", "LICENSE", "Makefile")
NOT_OURS = {".DS_Store", ".env", "__pycache__", "vendor"}

# Trust the same certificates as the system, for networks with a proxy.
UV = (Path(sys.executable).with_name("uv"), "--system-certs")


def run(*command: str | Path, cwd: Path) -> str:
    done = subprocess.run(command, cwd=cwd, capture_output=True, text=True, check=False)
    assert done.returncode == 0, f"{command} failed:\n{done.stdout}{done.stderr}"
    return done.stdout


def project_files() -> list[Path]:
    """Return the project's own files, relative to the root. A downloaded copy has no Git to list them."""
    found = [file for pattern in AT_THE_TOP for file in ROOT.glob(pattern)]
    found += [file for folder in FOLDERS for file in (ROOT / folder).rglob("*") if file.is_file()]
    return [name for file in found if NOT_OURS.isdisjoint((name := file.relative_to(ROOT)).parts)]


@pytest.fixture(scope="module", params=["fetched before", pytest.param("to fetch", marks=pytest.mark.long)])
def checkout(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Copy this checkout, with its browser libraries, or so that the build has to fetch them."""
    checkout = tmp_path_factory.mktemp("checkout")
    for file in project_files():
        (checkout / file).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(ROOT / file, checkout / file)
    assert not (checkout / "static" / "vendor").exists()
    if request.param == "fetched before":
        shutil.copytree(ROOT / "static" / "vendor", checkout / "static" / "vendor")
    return checkout


def build(checkout: Path, dist: Path) -> Path:
    """Build a wheel like ``make release``."""
    locked = ("--build-constraints", "requirements/build.txt", "--require-hashes")
    run(*UV, "build", "--python", sys.executable, "--wheel", "--out-dir", dist, *locked, cwd=checkout)
    [made] = dist.glob("*.whl")
    return made


@pytest.fixture(scope="module")
def wheel(checkout: Path, tmp_path_factory: pytest.TempPathFactory) -> Path:
    return build(checkout, tmp_path_factory.mktemp("dist"))


@pytest.fixture(scope="module")
def installed(wheel: Path, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Install the wheel in an empty virtual environment, without extras. Return its folder of programs."""
    folder = tmp_path_factory.mktemp("installed") / "venv"
    venv.create(folder, with_pip=False, symlinks=True)
    run(*UV, "pip", "install", "--python", folder / "bin" / "python", wheel, cwd=folder)
    return folder / "bin"


@pytest.mark.slow
def test_the_wheel_contains_everything_that_the_server_needs(wheel: Path) -> None:
    expected = {
        Path("webapp", file) if file.parts[0] in ("static", "templates") else file
        for file in project_files()
        if file.parts[0] in (*PACKAGES, "static", "templates")
    }
    vendored = ("codemirror.js", "socket.io-client.js", "gifenc.js", "lit.js", "LICENSES.txt", ".stamp")
    alphabets = ("latin", "latin-ext", "cyrillic", "cyrillic-ext", "greek", "greek-ext", "vietnamese")
    font = ("inter.css", *(f"inter-{alphabet}-wght-normal.woff2" for alphabet in alphabets))
    expected |= {Path("webapp/static/vendor", name) for name in (*vendored, *font)}

    with zipfile.ZipFile(wheel) as archive:
        carried = {Path(name) for name in archive.namelist()}
        stamp = archive.read("webapp/static/vendor/.stamp").decode()
        libraries = [archive.read(f"webapp/static/vendor/{name}") for name in vendored[:3]]

    carried = {file for file in carried if not file.parts[0].endswith(".dist-info")}
    docs = {file for file in carried if file.is_relative_to("webapp/dist/docs")}
    assert {Path("webapp/dist/docs", name) for name in ("search.json", "start/teachers/index.html")} <= docs
    assert carried - docs == expected >= {Path(package, "py.typed") for package in PACKAGES}
    assert all(b"export{" in library for library in libraries)
    assert stamp == hashlib.sha256(b"".join((ROOT / n).read_bytes() for n in STAMPED_FILES)).hexdigest()


@pytest.mark.slow
def test_the_same_source_gives_the_same_wheel(checkout: Path, wheel: Path, tmp_path: Path) -> None:
    for file in (checkout / "engine").iterdir():
        os.utime(file, (1e9, 1e9))
    (checkout / "engine" / "units.py").chmod(0o600)
    assert build(checkout, tmp_path).read_bytes() == wheel.read_bytes()


@pytest.mark.slow
def test_the_installed_command_runs_from_any_folder(installed: Path, tmp_path: Path) -> None:
    assert webapp.__version__ in run(installed / "quorumscope", "--version", cwd=tmp_path)


@pytest.mark.slow
def test_the_example_in_the_readme_prints_what_the_readme_says(installed: Path, tmp_path: Path) -> None:
    example, output = re.findall(r"^```\w+\n(.*?)^```", (ROOT / "README.md").read_text(), re.M | re.S)
    (tmp_path / "example.py").write_text(example)
    assert run(installed / "python", "example.py", cwd=tmp_path) == output


@pytest.mark.slow
def test_the_installed_application_finds_its_pages(installed: Path, tmp_path: Path) -> None:
    code = "import webapp.app; from webapp.paths import *; print(STATIC, TEMPLATES, DOCS.parent, sep='\\n')"
    folders = [Path(line) for line in run(installed / "python", "-c", code, cwd=tmp_path).splitlines()]

    assert [folder.name for folder in folders] == ["static", "templates", "dist"]
    for folder in folders:
        assert folder.is_dir()
        assert folder.parent.name == "webapp"
        assert folder.is_relative_to(installed.parent)
        assert "site-packages" in folder.parts


def test_no_file_contains_a_registry_or_a_local_path() -> None:
    hosts = ["registry." + "npmjs", "npmjs" + ".com", "pypi" + ".org", "pythonhosted" + ".org", "debian" + ".org"]
    homes = r"(?<![\w./-])/(?:home|root|tmp|Users|work)/"
    forbidden = re.compile("|".join([*map(re.escape, hosts), homes]))

    found = [
        f"{file}:{number}: {line.strip()[:100]}"
        for file in project_files()
        for number, line in enumerate((ROOT / file).read_text(errors="replace").splitlines(), 1)
        if forbidden.search(line)
    ]
    assert found == []


def test_locked_npm_packages_have_a_hash_and_no_url() -> None:
    lock = json.loads((ROOT / "package-lock.json").read_text())
    packages = {name: package for name, package in lock["packages"].items() if name}

    assert [name for name, package in packages.items() if "integrity" not in package] == []
    assert [name for name, package in packages.items() if "resolved" in package] == []


def test_npm_packages_have_exact_versions() -> None:
    package = json.loads((ROOT / "package.json").read_text())
    versions = package["dependencies"] | package["devDependencies"]

    assert [name for name, version in versions.items() if not re.fullmatch(r"[\d.]+", version)] == []


def _imported(*folders: str) -> set[str]:
    """Return the packages that the code imports, except for the standard library and our own."""
    files = [file for folder in folders for file in (ROOT / folder).rglob("*.py")]
    nodes = [node for file in files for node in ast.walk(ast.parse(file.read_text()))]
    names = [alias.name for node in nodes if isinstance(node, ast.Import) for alias in node.names]
    names += [node.module for node in nodes if isinstance(node, ast.ImportFrom) and node.module]
    found = {name.partition(".")[0] for name in names}
    return found - sys.stdlib_module_names - {*PACKAGES, "tests"}


def _declared(without: str = "") -> tuple[list[Requirement], list[Requirement], list[Requirement]]:
    """Return the requirements of the site with all extras, of the tests, and of the build."""
    given = tomllib.loads((ROOT / "pyproject.toml").read_text())
    extras = given["project"]["optional-dependencies"]
    tests = extras.pop("test")
    extras.pop(without, None)
    site = sum(extras.values(), given["project"]["dependencies"])
    return tuple([*map(Requirement, texts)] for texts in (site, tests, given["dependency-groups"]["build"]))


def test_every_imported_package_is_declared() -> None:
    site, tests, _ = _declared()
    names_of = packages_distributions()
    for folders, texts in (PACKAGES, site), (("tests",), site + tests):
        declared = {canonicalize_name(one.name) for one in texts}
        for package in _imported(*folders):
            assert declared & set(map(canonicalize_name, names_of[package])), f"{package} isn't in pyproject.toml"


def test_the_locks_match_what_is_declared() -> None:
    """``make lock`` updates them. A server doesn't install the tools that build a static site."""
    site, _, build = _declared(without="build-site")
    for file, texts in ("site", site), ("build", build):
        lock = (ROOT / "requirements" / f"{file}.txt").read_text()
        locked = dict(re.findall(r"^([\w.-]+)==(\S+)", lock, re.M))
        for expected in texts:
            name = canonicalize_name(expected.name)
            assert name == "quorumscope" or expected.specifier.contains(locked[name]), expected
