"""Build and install a real wheel as a user would, and check what tracked files contain."""

import ast
import json
import os
import re
import shutil
import subprocess
import sys
import tomllib
import venv
import zipfile
from contextlib import closing
from importlib.metadata import packages_distributions
from pathlib import Path

import pytest
from packaging.requirements import Requirement
from packaging.utils import canonicalize_name
from playwright.sync_api import Browser, expect

import webapp
from tests.support import ROOT
from tests.support.deployment.checkout import copy_project
from tests.support.deployment.wine import Wine
from tests.support.project import PACKAGES, project_files
from tests.support.server import START_WITHIN_S, Server
from tools.install import vendor
from webapp.lab.exercises import exercises

SMOKE = Path(__file__).with_name("smoke.py")

# Trust the same certificates as the system, for networks with a proxy.
UV = (Path(sys.executable).with_name("uv"), "--system-certs")

# A sitecustomize.py that ends Python if it tries to reach another computer.
NO_NETWORK = """
import os, sys

def refuse(event, arguments):
    if event in ("socket.connect", "socket.sendto", "socket.getaddrinfo") and "127.0.0.1" not in repr(arguments):
        print("There's no network:", event, arguments, file=sys.stderr, flush=True)
        os._exit(1)

sys.addaudithook(refuse)
"""


def run(*command: str | Path, cwd: Path, env: dict[str, str] | None = None) -> str:
    done = subprocess.run(command, cwd=cwd, env=env, capture_output=True, text=True, check=False)
    assert done.returncode == 0, f"{command} failed:\n{done.stdout}{done.stderr}"
    return done.stdout


@pytest.fixture(scope="module")
def checkout(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Copy this checkout without its browser libraries, so that the build has to fetch them."""
    checkout = copy_project(tmp_path_factory.mktemp("checkout"))
    assert not (checkout / "static" / "vendor").exists()
    return checkout


def build(checkout: Path, dist: Path) -> Path:
    """Build a wheel like ``make release``."""
    locked = ("--build-constraints", "requirements/test.txt", "--require-hashes")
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


@pytest.mark.release("install")
def test_the_wheel_contains_everything_that_the_server_needs(wheel: Path) -> None:
    expected = {
        Path("webapp", file) if file.parts[0] in ("requirements", "static", "templates") else file
        for file in project_files()
        if file.parts[0] in (*PACKAGES, "requirements", "static", "templates")
    }
    vendored = ("codemirror.js", "socket.io-client.js", "gifenc.js", "lit.js", "polyfills.js", "LICENSES.txt", ".stamp")
    alphabets = ("latin", "latin-ext", "cyrillic", "cyrillic-ext", "greek", "greek-ext", "vietnamese")
    font = ("inter.css", *(f"inter-{alphabet}-wght-normal.woff2" for alphabet in alphabets))
    expected |= {Path("webapp/static/vendor", name) for name in (*vendored, "minisearch.js", "stemmer.js", *font)}

    with zipfile.ZipFile(wheel) as archive:
        carried = {Path(name) for name in archive.namelist()}
        stamp = archive.read("webapp/static/vendor/.stamp").decode()
        libraries = [archive.read(f"webapp/static/vendor/{name}") for name in vendored[:3]]
        assert b"# The higher version wins" in archive.read("webapp/dist/docs/ideas/listing/index.html")

    carried = {file for file in carried if not file.parts[0].endswith(".dist-info")}
    docs = {file for file in carried if file.is_relative_to("webapp/dist/docs")}
    assert {Path("webapp/dist/docs", name) for name in ("search.json", "start/teachers/index.html")} <= docs
    lab = {file for file in carried if file.is_relative_to("webapp/dist/lab")}
    assert {"lab.bin.gz", "0-pyodide.wasm.gz", "LICENSES.txt.gz"} <= {file.name for file in lab}
    bundles = {file for file in carried if file.is_relative_to("webapp/dist/bundles")}
    assert {"base.css", "lesson_page.js"} <= {file.name for file in bundles}
    assert carried - docs - lab - bundles == expected >= {Path(package, "py.typed") for package in PACKAGES}
    assert all(b"export{" in library for library in libraries)
    assert stamp == vendor.stamp()


@pytest.mark.release("install")
def test_the_same_source_gives_the_same_wheel(checkout: Path, wheel: Path, tmp_path: Path) -> None:
    for file in (checkout / "engine").iterdir():
        os.utime(file, (1e9, 1e9))
    (checkout / "engine" / "simulation.py").chmod(0o600)
    assert build(checkout, tmp_path).read_bytes() == wheel.read_bytes()


@pytest.mark.release("install")
def test_the_wheel_passes_the_smoke_test(installed: Path, tmp_path: Path) -> None:
    run(installed / "python", "-P", SMOKE, cwd=tmp_path)


@pytest.mark.release("wine")
def test_the_wheel_passes_the_smoke_test_under_wine(wheel: Path, tmp_path: Path) -> None:
    with closing(Wine(tmp_path)) as wine:
        print(wine.run(wine.install(wheel), "-P", SMOKE))


@pytest.mark.release("install")
def test_the_installed_command_runs_from_any_folder(installed: Path, tmp_path: Path) -> None:
    assert webapp.__version__ in run(installed / "quorumscope", "--version", cwd=tmp_path)


@pytest.mark.release("install")
def test_the_first_python_example_prints_what_the_docs_say(installed: Path, tmp_path: Path) -> None:
    report = run(installed / "python", "-m", "doctest", "-v", ROOT / "docs" / "start" / "python.md", cwd=tmp_path)
    assert "'violated'" in report and "Test passed." in report


@pytest.mark.release("install")
def test_the_installed_command_saves_a_page_that_plays(installed: Path, browser: Browser, tmp_path: Path) -> None:
    run(installed / "quorumscope", "run", "leader-dies", "--html", "run.html", cwd=tmp_path)
    with browser.new_context(offline=True) as context:
        page = context.new_page()
        page.goto((tmp_path / "run.html").as_uri())
        expect(page.locator("g.node")).to_have_count(3)


@pytest.mark.release("install")
def test_the_installed_application_finds_its_pages(installed: Path, tmp_path: Path) -> None:
    code = "import webapp.app; from webapp.paths import *; print(STATIC, TEMPLATES, DOCS.parent, sep='\\n')"
    folders = [Path(line) for line in run(installed / "python", "-c", code, cwd=tmp_path).splitlines()]

    assert [folder.name for folder in folders] == ["static", "templates", "dist"]
    for folder in folders:
        assert folder.is_dir()
        assert folder.parent.name == "webapp"
        assert folder.is_relative_to(installed.parent)
        assert "site-packages" in folder.parts


def solve_the_first_exercise(browser: Browser, server: Server) -> None:
    """Solve it in a browser that has nothing cached, and that can only reach the server."""
    first = next(iter(exercises().values()))
    with browser.new_context() as context:
        context.route(lambda url: not url.startswith(server.address), lambda route: route.abort())
        page = context.new_page()
        page.goto(f"{server.address}lab/{first.name}")
        page.get_by_role("textbox", name="Python code").press("ControlOrMeta+a")
        page.keyboard.insert_text(first.solution)
        page.get_by_role("button", name="Break it", exact=True).click()
        expect(page.get_by_role("link", name="Solved")).to_have_count(1, timeout=START_WITHIN_S * 1000)


@pytest.mark.release("install")
@pytest.mark.browser
def test_the_lab_needs_only_the_wheel_also_after_a_restore(installed: Path, browser: Browser, tmp_path: Path) -> None:
    (tmp_path / "sitecustomize.py").write_text(NO_NETWORK)
    bare = {"PATH": str(installed)} | dict.fromkeys(("HOME", "PYTHONPATH", "XDG_CACHE_HOME"), str(tmp_path))
    assert not [*installed.parent.rglob("node"), *installed.parent.rglob("nodejs*")]
    command = installed / "quorumscope"
    first, restored = Server(tmp_path / "first", **bare), Server(tmp_path / "restored", **bare)
    first.command = restored.command = [str(command), "serve"]

    with first:
        solve_the_first_exercise(browser, first)
        run(command, "backup", "site.backup", cwd=tmp_path, env=first.environment)
    shutil.rmtree(first.data_dir)
    run(command, "restore", "site.backup", cwd=tmp_path, env=restored.environment)
    with restored:
        solve_the_first_exercise(browser, restored)
        assert "OK       The lab" in run(command, "doctor", cwd=tmp_path, env=restored.environment)
    assert first.complaints + restored.complaints == ""


def test_no_file_contains_a_registry_or_a_local_path() -> None:
    hosts = ["registry." + "npmjs", "npmjs" + ".com", "pypi" + ".org", "pythonhosted" + ".org", "debian" + ".org"]
    homes = re.compile(r"/(?<![\w./-]/)(?:home|root|tmp|Users|work)/")
    found = []
    for file in project_files():
        text = (ROOT / file).read_text(errors="replace")
        found += [f"{file}: {host}" for host in hosts if host in text]
        found += [f"{file}: {home}" for home in homes.findall(text)]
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
    trees = (ast.parse(file.read_text()) for file in files)
    nodes = [node for tree in trees for node in ast.walk(tree) if isinstance(node, ast.Import | ast.ImportFrom)]
    names = [alias.name for node in nodes if isinstance(node, ast.Import) for alias in node.names]
    names += [node.module for node in nodes if isinstance(node, ast.ImportFrom) and node.module]
    found = {name.partition(".")[0] for name in names}
    return found - sys.stdlib_module_names - {*PACKAGES, "tests", "tools"}


def _declared(*extras: str, groups: tuple[str, ...] = ()) -> list[Requirement]:
    """Return the package's requirements, with those of these extras and dependency groups."""
    given = tomllib.loads((ROOT / "pyproject.toml").read_text())
    texts = given["project"]["dependencies"]
    texts += [text for extra in extras for text in given["project"]["optional-dependencies"][extra]]
    texts += [text for group in groups for text in given["dependency-groups"][group]]
    texts += given["build-system"]["requires"] if "build" in groups else []
    asked = [*map(Requirement, texts)]
    # An extra can consist of other ones.
    nested = [requirement for own in asked if own.name == "quorumscope" for requirement in _declared(*own.extras)]
    return [requirement for requirement in asked if requirement.name != "quorumscope"] + nested


def _locked(file: str) -> set[tuple[str, str]]:
    """Return the names and versions in a lock. A package can have one for old versions of Python, and one for new."""
    return set(re.findall(r"^([\w.-]+)==(\S+)", (ROOT / "requirements" / f"{file}.txt").read_text(), re.M))


@pytest.mark.release("install")
def test_every_imported_package_is_declared() -> None:
    names_of = packages_distributions()
    declared = {canonicalize_name(requirement.name) for requirement in _declared("all", "build-site", "images")}
    for package in _imported(*PACKAGES):
        assert declared & set(map(canonicalize_name, names_of[package])), f"{package} isn't in pyproject.toml"


@pytest.mark.parametrize(
    ("file", "extras", "groups"),
    [
        ("site", ["all"], ()),
        ("run", [], ()),
        ("build-site", ["build-site"], ("build",)),
        ("notebook", ["images"], ("notebook",)),
        ("test", ["all", "build-site", "images"], ("build", "test")),
    ],
)
def test_the_locks_match_what_is_declared_and_tested(file: str, extras: list[str], groups: tuple[str, ...]) -> None:
    """``make lock`` updates them."""
    locked = _locked(file)
    assert locked <= _locked("test")
    for expected in _declared(*extras, groups=groups):
        versions = [version for name, version in locked if name == canonicalize_name(expected.name)]
        assert versions, expected
        # A requirement for one system only has to fit that system's version.
        fits = any if expected.marker else all
        assert fits(map(expected.specifier.contains, versions)), expected


def test_the_small_locks_are_parts_of_the_others() -> None:
    assert set() < _locked("build") < _locked("build-site")
    assert set() < _locked("pip") < _locked("build-site")
    assert set() < _locked("images") < _locked("notebook")


def test_every_documented_installation_uses_a_lock() -> None:
    pages = [file for file in project_files() if file.suffix in (".md", ".ipynb") and file.name != "CHANGELOG.md"]
    commands = [
        line for page in pages for line in re.findall(r"(?:pip install|uvx) [^`\n]*", (ROOT / page).read_text())
    ]
    assert commands
    locked = r"pip install(?:(?: -r \S+\.txt)+| --no-deps \S+\.whl| --no-deps --no-build-isolation [./]+)"
    assert [command for command in commands if not re.fullmatch(locked, command)] == []
