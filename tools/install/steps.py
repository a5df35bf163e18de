"""The steps of the setup. Each one only runs if something has changed since it last succeeded."""

import re
import shutil
from collections.abc import Callable
from dataclasses import dataclass

import webapp
from tools.install import ROOT, VENDOR_SOURCES, hash_files
from tools.install.environment import FOLDER, Environment
from webapp.paths import DOCS, LAB_RUNTIMES, LOCKS, lab_runtime


@dataclass(frozen=True)
class Step:
    """``state`` returns the step's inputs and outputs as they are now. A stamp stores them after a success."""

    name: str
    title: str
    action: Callable[[], None]
    state: Callable[[], object] = lambda: None

    def is_done(self) -> bool:
        stamp = FOLDER / f"{self.name}.done"
        return stamp.is_file() and stamp.read_bytes() == ascii(self.state()).encode()

    def run(self) -> None:
        """Run the action. Raises CannotInstall or OSError."""
        stamp = FOLDER / f"{self.name}.done"
        stamp.unlink(missing_ok=True)
        self.action()
        stamp.write_bytes(ascii(self.state()).encode())


def first_page(environment: Environment) -> list[list[Step]]:
    """Return what the server needs, in stages. The steps of a stage run at the same time."""
    pages = Step(
        "pages",
        "Downloading the browser's libraries from npm, and building the pages",
        lambda: _build_pages(environment),
        lambda: hash_files(*VENDOR_SOURCES, "static/vendor/*", "dist/esbuild*", "dist/lightningcss*"),
    )
    checkout = Step(
        "checkout",
        "Linking .venv to the code in this folder",
        lambda: _install_checkout(environment),
        lambda: (ROOT, hash_files("pyproject.toml"), _is_current(environment), environment.source()),
    )
    pip = packages(environment, "pip", "pip", installer="tools.install.bundled_pip")
    build_tools = packages(environment, "build", "the build tools")
    libraries = packages(environment, "run", "Flask and the server's other libraries")
    # Python would do this while the server starts. Here, it uses a core that would be idle.
    code = Step("code", "Compiling the code", lambda: environment.run("compileall", "-q", "engine", "webapp"))
    imports = Step("imports", "Compiling the libraries", lambda: environment.run("webapp.store.sql_store"))
    return [[pip, code], [build_tools], [libraries, pages], [imports, checkout]]


def extra(environment: Environment, name: str) -> list[Step]:
    """Return the steps that add a lock. With the tools of build-site, the docs and the lab are built, too."""
    download = packages(environment, name, f"the packages of requirements/{name}.txt")
    docs = Step(
        "docs",
        "Building the docs",
        lambda: environment.run("zensical", "build", "--clean"),
        lambda: hash_files("mkdocs.yml", "docs/**/*", "examples/*", "dist/docs/search.json"),
    )
    lab = Step(
        "lab",
        "Building the lab's Python for browsers",
        lambda: environment.run("webapp.static_site.runtime"),
        lambda: (hash_files("engine/**/*.py", "webapp/**/*.py", "static/js/**/*"), lab_runtime()),
    )
    return [download, docs, lab] if name == "build-site" else [download]


def packages(environment: Environment, name: str, description: str, installer: str = "pip") -> Step:
    """Return the step that installs a lock. It also runs if someone has changed one of its packages."""
    lock = LOCKS / f"{name}.txt"

    def state() -> object:
        installed = environment.versions()
        locked = re.findall(r"^([\w-]+)==", lock.read_text(encoding="utf-8"), re.M)
        return hash_files(f"requirements/{lock.name}"), [installed.get(package) for package in locked]

    def install() -> None:
        environment.pip_install("--require-hashes", "--requirement", str(lock), installer=installer)

    return Step(name, f"Downloading {description} from PyPI", install, state)


def _build_pages(environment: Environment) -> None:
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
