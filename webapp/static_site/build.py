"""Put a site together: its pages, their scripts, and the runtime. Then save it."""

import re
import tempfile
from collections.abc import Iterable, Mapping
from contextlib import closing, suppress
from importlib import metadata
from pathlib import Path

import msgspec

from engine import SCENARIOS
from webapp.course.incidents import RUNS
from webapp.i18n.catalog import ENGLISH, Language
from webapp.lessons.lesson import Library
from webapp.paths import DOCS, STATIC
from webapp.player.files import blank_player_json
from webapp.server.feature import CreateApp
from webapp.server.http.docs import INLINE_SCRIPT
from webapp.server.http.responses import SERVERLESS
from webapp.server.http.security import DOCS_STYLES, LAB_SCRIPTS, is_lab
from webapp.server.http.static_files import assets
from webapp.server.site import Site
from webapp.settings import ServerSettings
from webapp.static_site import CannotBuild, Files, below, content_hash, read_files, write_files
from webapp.static_site.browser.content import CONTENTS, Phrasebook, language_file, lesson_file, player_file
from webapp.static_site.runtime import LICENSES, build_runtime

# The files of a build. The next one replaces only these.
INVENTORY = "quorumscope-files.txt"


# What the pages need, and everything that they're allowed to do.
_POLICY = (
    "default-src 'none'; script-src 'self' {scripts}; worker-src {workers}; connect-src 'self'; "
    "style-src {styles}; font-src 'self'; img-src 'self' data: blob:; frame-src 'self'; manifest-src 'self'; "
    "form-action 'self'; base-uri 'none'"
)
# What the lab and the docs need together. So a host can send this policy with every file.
POLICY = _POLICY.format(scripts=LAB_SCRIPTS, workers="'self' blob:", styles=f"'self' {DOCS_STYLES}")
_OUTSIDE_THE_LAB = _POLICY.format(scripts="'wasm-unsafe-eval'", workers="'self'", styles="'self'")
_IN_THE_DOCS = _POLICY.format(scripts="", workers="'self'", styles=f"'self' {DOCS_STYLES}")

# The pages are rendered below this path, so that their URLs are easy to find.
_ROOT = "/__site__/"
_URL = re.compile(rf"{_ROOT}([\w./-]*)")

MANIFEST = "manifest.json"

_DOCS = "docs/"
# The lessons' maps. All languages share them.
_HINTS = "hints/"

# The pictures that no page shows. A lesson's picture is also printed.
_ONLY_FOR_LINKS = re.compile(r"static/\w+/pictures/(essay|challenges/.+|incidents/.+)\.png|docs/images/sandbox\.gif")

_SOURCE_MAP = re.compile(rb"^/[/*]# sourceMappingURL=.*\n\Z", re.M)


def build_site(settings: ServerSettings, create_app: CreateApp) -> Files:
    """Return all files of a site. Of the settings, only the address, lessons, translations, and contact count.

    Raises CannotBuild, BrokenLesson, or BadTranslation.
    """
    docs = _docs()
    site_settings = {name: getattr(settings, name) for name in ("lessons", "translations", "contact")}
    with tempfile.TemporaryDirectory(prefix="quorumscope-site-") as data:
        app, site = create_app(ServerSettings(data_dir=Path(data), **site_settings), "threading")
        with closing(site):
            languages = list(app.extensions["languages"])
            content, translations = prepare_content(site[Library], languages)
            players = {player_file(language.code): blank_player_json(language) for language in languages}
            python = build_runtime(content) | translations | players
            # Each version has its own folders, so a page never gets the files of another one.
            runtime = f"python/{content_hash(python)}/"
            pages: Files = {}
            language_of: dict[str, str] = {}
            for language in languages:
                language_files = render_pages(site, language, runtime, settings.site)
                language_files[language.folder + MANIFEST] = _manifest(language)
                language_files[f"{language.folder}embed/quorum-scope.js"] = assets.element()
                pages |= language_files
                translated = [name for name in language_files if not name.startswith(_HINTS)]
                translated += [runtime + file_of(language.code) for file_of in (language_file, player_file)]
                language_of |= dict.fromkeys(translated, language.code)
    static = _static_files()
    folder = _static_folder()
    files = pages | below(folder, static) | below(runtime, python) | below(_DOCS, docs)
    our_license = metadata.distribution("quorumscope").read_text("licenses/LICENSE")
    files[LICENSES] = f"--- Quorumscope\n\n{our_license}\n".encode() + python[LICENSES] + static[f"vendor/{LICENSES}"]
    return files | service_worker(files, (folder, runtime), language_of)


def prepare_content(lessons: Library, languages: Iterable[Language]) -> tuple[Files, Files]:
    """Return the files of ``PreparedContent``: those for everyone, and the translations."""
    others = [language for language in languages if language is not ENGLISH]
    encode = msgspec.json.encode
    data = {}
    for lesson in lessons:
        steps = [step.id for step in lesson.experiment.steps]
        starts = {step: [lesson.opening(step, show=show) for show in (False, True)] for step in steps}
        data[lesson_file(lesson.slug)] = encode(starts)
    scenarios = [*SCENARIOS.values(), *RUNS.values(), *(lesson.scenario for lesson in lessons)]
    translations = {}
    for language in others:
        titles = {scenario.title: language.title(scenario.name, scenario.title) for scenario in scenarios}
        book = Phrasebook(_words(language), [language.category(count) for count in range(200)], titles)
        translations[language_file(language.code)] = encode(book)
    data |= {CONTENTS: encode([*data, *translations]), "webapp/content/words/en/all.json": encode(_words(ENGLISH))}
    return data, translations


def _words(language: Language) -> dict[str, str]:
    """Return a language's sentences. If a browser doesn't have a room, its link probably came from another one."""
    return {**language.words, "refused.unknown_room": language.words["local.unknown_room"]}


def _docs() -> Files:
    """Return the documentation site. Its inline scripts become files, so it works with ``POLICY``."""
    if not (DOCS / "index.html").is_file():
        raise CannotBuild("The docs aren't built yet. Run `make site`.")
    files = read_files(DOCS)
    # This page only works at the top of a host.
    del files["404.html"]
    policy = f'<head><meta http-equiv="Content-Security-Policy" content="{_IN_THE_DOCS}">'.encode()
    for name in [name for name in files if name.endswith(".html")]:
        page = files[name].replace(b"<head>", policy, 1)
        for script in INLINE_SCRIPT.finditer(page):
            file = f"assets/javascripts/{content_hash({'': script[1]})}.js"
            files[file] = script[1]
            page = page.replace(script[0], f'<script src="{"../" * name.count("/")}{file}"></script>'.encode())
        files[name] = page
    return files


def _static_folder() -> str:
    return f"static/{assets.version()}/"


def _static_files() -> Files:
    """Return the bundles, and the files that have none. Only a contributor needs the sources, and their maps."""
    files = assets.files()
    unused = ("js/", "css/", "vendor/")
    names = [name for name in files if not name.startswith(unused) and not name.endswith(".map")]
    names.append(f"vendor/{LICENSES}")
    return {name: _SOURCE_MAP.sub(b"", files[name].read_bytes()) for name in names}


def _manifest(language: Language) -> bytes:
    """Return what a browser needs to install the site as an app."""
    top = "../" if language.folder else "./"
    return msgspec.json.encode(
        {
            "name": language.words["app.name"],
            "description": language.words["app.tagline"],
            "lang": language.code,
            "dir": language.direction,
            "start_url": "./",
            "scope": top,
            "display": "standalone",
            "icons": [{"src": f"{top}{_static_folder()}icon.svg", "sizes": "any", "type": "image/svg+xml"}],
        }
    )


def service_worker(files: Files, folders: tuple[str, str], language_of: Mapping[str, str]) -> Files:
    """Return the script that stores these files for offline use.

    Args:
        folders: Those with a version in their name.
        language_of: The language of each file that only its readers need.
    """
    needed = [name for name in files if not _ONLY_FOR_LINKS.fullmatch(name)]
    paths = {name.removesuffix("index.html"): language_of.get(name, "") for name in sorted(needed)}
    site = msgspec.json.encode({"version": content_hash(files), "folders": folders, "files": paths})
    return {"service-worker.js": b"self.site = %b;\n" % site + (STATIC / "js/local/service_worker.js").read_bytes()}


def check_folder(folder: Path) -> None:
    """Raise CannotBuild if saving a site there could overwrite someone's files."""
    has_our_site = (folder / INVENTORY).is_file()
    if has_our_site or not folder.exists():
        return
    if folder.is_file() or any(folder.glob("[!.]*")):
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


def render_pages(site: Site, language: Language, runtime: str, address: str | None) -> Files:
    """Return the public pages, the pages that only scripts link to, and all pages that these lead to.

    They're the server's pages with relative URLs, so that the folder works at any address.

    Args:
        runtime: The folder of the Python runtime, from the top of the site.
        address: The site's public address. Without it, there's nothing that needs a full URL, such as a sitemap.

    Raises:
        CannotBuild: A link leads nowhere.
    """
    paths = [*site.public_pages, *site.unlinked_pages]
    home = language.folder
    client = site.app.test_client()

    def public_url(path: str, language: Language) -> str | None:
        if not address:
            return None
        is_file = "." in path
        return f"{address}/{path}" if is_file else f"{address}/{language.folder}{_as_folder(path)}"

    def relative(url: re.Match[str]) -> str:
        """Return a link as seen from the current page, and make sure that the site gets what it leads to."""
        link_language, target = site.app.extensions["languages"].split(url[1])
        if target.startswith(("words/", _HINTS)) and target not in files:
            files[target] = client.get(f"/{target}", environ_base={SERVERLESS: {"public_url": public_url}}).data
        if target.startswith(("static/", "words/", _HINTS, _DOCS)):
            return top + target
        if "." in target:
            return top + url[1]
        if target not in paths:
            paths.append(target)
        return top + link_language.folder + _as_folder(target)

    files: Files = {}
    if address:
        for name in ("sitemap.xml", "robots.txt"):
            files[name] = client.get(f"/{name}", environ_base={SERVERLESS: {"public_url": public_url}}).data
    # The list grows while links are found.
    for path in paths:
        folder = home + _as_folder(path)
        top = "../" * folder.count("/") or "./"
        policy = POLICY if is_lab(f"/{path}") else _OUTSIDE_THE_LAB
        serverless = {"top": top, "python": top + runtime, "manifest": top + home + MANIFEST, "policy": policy}
        page = client.get(
            f"/{home}{path}",
            f"http://localhost{_ROOT}",
            environ_base={SERVERLESS: serverless | {"public_url": public_url}},
            buffered=True,
        )
        if page.status_code != 200:
            raise CannotBuild(f"a page links to /{path}, which answers {page.status}")
        files[f"{folder}index.html"] = _URL.sub(relative, page.text).encode()
    # Like a room's page, that of a run is a sandbox that search engines don't list.
    return files | {f"{home}r/index.html": files[f"{home}run/index.html"]}


def _as_folder(path: str) -> str:
    return path and f"{path}/"
