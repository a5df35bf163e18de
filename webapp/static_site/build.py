"""Put the parts of a site together, and save it."""

import tempfile
from contextlib import closing, suppress
from importlib import metadata
from pathlib import Path

import msgspec

from webapp.i18n.catalog import Language
from webapp.lessons.lesson import Library
from webapp.paths import STATIC
from webapp.server.feature import CreateApp
from webapp.settings import ServerSettings
from webapp.static_site import CannotBuild, Files, below, content_hash, read_files, write_files
from webapp.static_site.pages import ASSETS, MANIFEST, language_folder, render_pages
from webapp.static_site.previews import record_previews
from webapp.static_site.runtime import LICENSES, build_runtime
from webapp.static_site.scripts import bundle_scripts

# The files of a build. The next one replaces only these.
INVENTORY = "quorumscope-files.txt"

_ELEMENT = STATIC / "js/embed/element.js"


def build_site(settings: ServerSettings, create_app: CreateApp) -> Files:
    """Return all files of a site. Of the settings, only the lessons, the translations, and the contact count.

    Raises CannotBuild, BrokenLesson, or BadTranslation.
    """
    own = {name: getattr(settings, name) for name in ("lessons", "translations", "contact")}
    with tempfile.TemporaryDirectory(prefix="quorumscope-site-") as data:
        app, site = create_app(ServerSettings(data_dir=Path(data), requests="", **own), "threading")
        with closing(site):
            languages = list(app.extensions["languages"])
            python = build_runtime(site[Library], languages)
            # Each version has its own folders, so a page never gets the files of another one.
            runtime = f"python/{content_hash(python)}/"
            pages: Files = {}
            scripts: set[str] = set()
            for language in languages:
                pages |= render_pages(site, language, runtime, scripts)
                pages[language_folder(language) + MANIFEST] = _manifest(language)
                pages[f"{language_folder(language)}embed/quorum-scope.js"] = _ELEMENT.read_bytes()
            static = _static_files(languages, scripts) | record_previews(site[Library])
    assets = f"static/{content_hash(static)}/"
    files = {name: content.replace(ASSETS.encode(), assets.encode()) for name, content in pages.items()}
    files |= below(assets, static) | below(runtime, python)
    ours = metadata.distribution("quorumscope").read_text("licenses/LICENSE")
    files[LICENSES] = f"--- Quorumscope\n\n{ours}\n".encode() + python[LICENSES] + static[f"vendor/{LICENSES}"]
    return files | service_worker(files, (assets, runtime))


def _static_files(languages: list[Language], scripts: set[str]) -> Files:
    """Return the scripts, the styles, and each language's texts."""
    sources = read_files(STATIC)
    files = {name: content for name, content in sources.items() if not name.endswith((".js", ".json", ".ts", ".stamp"))}
    for language in languages:
        site = {"languages": [one.code for one in languages], "words": language.words}
        files[f"words/{language.code}.js"] = b"window.quorumscopeSite = %b;\n" % msgspec.json.encode(site)
    return files | bundle_scripts(sources, scripts)


def _manifest(language: Language) -> bytes:
    """Return what a browser needs to install the site as an app."""
    top = "../" if language_folder(language) else "./"
    return msgspec.json.encode(
        {
            "name": language.words["app.name"],
            "description": language.words["app.tagline"],
            "lang": language.code,
            "dir": language.direction,
            "start_url": "./",
            "scope": top,
            "display": "standalone",
            "icons": [{"src": f"{top}{ASSETS}icon.svg", "sizes": "any", "type": "image/svg+xml"}],
        }
    )


def service_worker(files: Files, folders: tuple[str, str]) -> Files:
    """Return the script that stores these files for offline use. ``folders`` are those with a version in their name."""
    paths = [name.removesuffix("index.html") for name in sorted(files)]
    site = msgspec.json.encode({"version": content_hash(files), "folders": folders, "paths": paths})
    return {"service-worker.js": b"self.site = %b;\n" % site + (STATIC / "js/local/service_worker.js").read_bytes()}


def check_folder(folder: Path) -> None:
    """Raise CannotBuild if saving a site there could overwrite someone's files."""
    if folder.exists() and not (folder / INVENTORY).is_file() and (folder.is_file() or any(folder.glob("[!.]*"))):
        raise CannotBuild(f"{folder} isn't empty. Choose a new folder, or one that has a site from this command.")


def save_site(folder: Path, files: Files) -> None:
    """Save a site, and delete what's left of the previous one. Other files in the folder stay."""
    previous = read_files(folder, INVENTORY).get(INVENTORY, b"").decode().splitlines()
    write_files(folder, {INVENTORY: "\n".join(sorted(files)).encode()} | files)
    for file in [folder / name for name in previous if name not in files]:
        if file.resolve().is_relative_to(folder.resolve()):
            file.unlink(missing_ok=True)
            with suppress(OSError):
                # This ends at the first folder that isn't empty.
                for parent in file.parents:
                    parent.rmdir()
