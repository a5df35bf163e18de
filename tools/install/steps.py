"""The steps of the setup. Each one only runs if something has changed since it last succeeded."""

import re
import shutil
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

import webapp
from tools.install import ROOT, VENDOR_SOURCES, hash_files
from tools.install.environment import FOLDER, CannotInstall, Environment
from webapp.paths import DOCS, LAB_RUNTIMES, LOCKS, STATIC, lab_runtime


@dataclass(frozen=True)
class Step:
    """``inputs`` and ``outputs`` describe what the action reads and writes. A stamp stores them after a success."""

    name: str
    title: str
    action: Callable[[], None]
    inputs: Callable[[], object] = lambda: None
    outputs: Callable[[], object] = lambda: None

    def is_done(self) -> bool:
        stamp = _stamp(self.name)
        return stamp.is_file() and stamp.read_bytes() == ascii((self.inputs(), self.outputs())).encode()

    def run(self) -> None:
        """Run the action. Raises CannotInstall or OSError."""
        stamp = _stamp(self.name)
        # An empty stamp isn't done, but ``earlier_extras`` still finds it after a failure.
        if stamp.exists():
            stamp.write_bytes(b"")
        # The inputs may change while the action runs.
        inputs = self.inputs()
        self.action()
        stamp.write_bytes(ascii((inputs, self.outputs())).encode())


def earlier_extras() -> list[str]:
    """Return the optional locks that were installed before, so that an upgrade includes them."""
    return [name for name in ("site", "images", "notebook") if _stamp(name).exists()]


def first_page(environment: Environment) -> list[list[Step]]:
    """Return what the server needs, in stages. The steps of a stage run at the same time."""
    pages = Step(
        "pages",
        "Downloading the browser's libraries from npm, and building the pages",
        lambda: _build_pages(environment),
        inputs=lambda: hash_files(*VENDOR_SOURCES),
        outputs=lambda: hash_files("static/vendor/*", "dist/esbuild*", "dist/lightningcss*"),
    )
    checkout = Step(
        "checkout",
        "Linking .venv to the code in this folder",
        lambda: _install_checkout(environment),
        inputs=lambda: (ROOT, hash_files("pyproject.toml")),
        outputs=lambda: (_is_current(environment), environment.source()),
    )
    pip = packages(environment, "pip", "pip", installer="tools.install.bundled_pip")
    build_tools = packages(environment, "build", "the build tools")
    libraries = packages(environment, "run", "Flask and the server's other libraries")
    # Python would do this while the server starts. Here, it uses a core that would be idle.
    code = Step("code", "Compiling the code", lambda: _warm_up(environment, "compileall", "-q", "engine", "webapp"))
    imports = Step("imports", "Compiling the libraries", lambda: _warm_up(environment, "webapp.store.sql_store"))
    return [[pip, code], [build_tools], [libraries, pages], [imports, checkout]]


def extra(environment: Environment, name: str) -> list[Step]:
    """Return the steps that add a lock. With the tools of build-site, the docs and the lab are built, too."""
    download = packages(environment, name, f"the packages of requirements/{name}.txt")
    docs = Step(
        "docs",
        "Building the docs",
        lambda: environment.run("zensical", "build", "--clean"),
        inputs=lambda: hash_files("mkdocs.yml", "docs/**/*", "examples/*"),
        outputs=lambda: hash_files("dist/docs/search.json"),
    )
    lab = Step(
        "lab",
        "Building the lab's Python for browsers",
        lambda: environment.run("webapp.static_site.runtime"),
        inputs=lambda: hash_files("engine/**/*.py", "webapp/**/*.py", "static/js/**/*"),
        outputs=lab_runtime,
    )
    return [download, lab, docs] if name == "build-site" else [download]


def packages(environment: Environment, name: str, description: str, installer: str = "pip") -> Step:
    """Return the step that installs a lock. It also runs if someone has changed one of its packages."""
    lock = LOCKS / f"{name}.txt"

    def versions() -> object:
        installed = environment.versions()
        locked = re.findall(r"^([\w-]+)==", lock.read_text(encoding="utf-8"), re.M)
        return [installed.get(package) for package in locked]

    def install() -> None:
        environment.pip_install("--require-hashes", "--requirement", str(lock), installer=installer)

    return Step(
        name, f"Downloading {description} from PyPI", install, lambda: hash_files(f"requirements/{name}.txt"), versions
    )


def _stamp(name: str) -> Path:
    return FOLDER / f"{name}.done"


def _warm_up(environment: Environment, *command: str) -> None:
    """Run a module that only saves time later, so it may fail."""
    with suppress(CannotInstall):
        environment.run(*command)


def _build_pages(environment: Environment) -> None:
    # The files may be damaged, or from another kind of computer.
    (STATIC / "vendor" / ".stamp").unlink(missing_ok=True)
    environment.run("tools.install.vendor")
    environment.run("webapp.bundles")


def _is_current(environment: Environment) -> bool:
    return environment.versions().get("quorumscope") == webapp.__version__


def _install_checkout(environment: Environment) -> None:
    """Link .venv to the code in this folder. That needs no network, so a folder can be moved while offline."""
    if not _is_current(environment):
        # Otherwise, the server would use those of another version until they're built again.
        shutil.rmtree(DOCS, ignore_errors=True)
        shutil.rmtree(LAB_RUNTIMES, ignore_errors=True)
    environment.link_checkout()
