"""Render the server's pages once, with relative URLs, so that the folder works at any address."""

import re

from webapp.i18n.catalog import ENGLISH, LANG, Language
from webapp.server.pages import SERVERLESS
from webapp.server.site import Site
from webapp.static_site import CannotBuild, Files

# What the pages need, and everything that they're allowed to do.
POLICY = (
    "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; worker-src 'self'; connect-src 'self'; "
    "style-src 'self'; img-src 'self' data: blob:; frame-src 'self'; manifest-src 'self'; form-action 'self'; "
    "base-uri 'none'"
)

# The pages are rendered below this path, so that their URLs are easy to find.
_ROOT = "/__site__/"
_URL = re.compile(rf"{_ROOT}([\w./-]*)")

# Stands for the folder of the static files, whose name depends on the scripts that the pages turn out to need.
ASSETS = "static/__version__/"

MANIFEST = "manifest.json"


def language_folder(language: Language) -> str:
    return "" if language.code == ENGLISH.code else f"{language.code}/"


def render_pages(site: Site, language: Language, runtime: str, scripts: set[str]) -> Files:
    """Return the home page, the pages that only scripts link to, and all pages that these lead to.

    Args:
        runtime: The folder of the Python runtime, from the top of the site.
        scripts: Gets the scripts of the pages.

    Raises:
        CannotBuild: A link leads nowhere.
    """
    paths = ["", *site.unlinked_pages]
    home, client = language_folder(language), site.app.test_client()

    def relative(url: re.Match[str]) -> str:
        target = url[1]
        if target.startswith("static/"):
            return top + ASSETS + target.split("/", 2)[2]
        if "." in target:
            return top + target
        if target not in paths:
            paths.append(target)
        return top + home + _as_folder(target)

    files: Files = {}
    # The list grows while links are found.
    for path in paths:
        folder = home + _as_folder(path)
        top = "../" * folder.count("/") or "./"
        serverless = {"top": top, "python": top + runtime, "manifest": top + home + MANIFEST, "policy": POLICY}
        page = client.get(
            f"/{path}?{LANG}={language.code}",
            f"http://localhost{_ROOT}",
            environ_base={SERVERLESS: serverless | {"scripts": scripts}},
            buffered=True,
        )
        if page.status_code != 200:
            raise CannotBuild(f"a page links to /{path}, which answers {page.status}")
        files[f"{folder}index.html"] = _URL.sub(relative, page.text).encode()
    return files | {f"{home}r/index.html": files[f"{home}sandbox/index.html"]}


def _as_folder(path: str) -> str:
    return path and f"{path}/"
