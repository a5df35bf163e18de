"""The server's own URLs: for proxies, monitoring, operators, and search engines, and the pages' texts and Python."""

import gc
from urllib.parse import urlsplit

from flask import Blueprint, Response, abort, render_template, request, send_from_directory
from greenlet import greenlet
from msgspec import Struct
from prometheus_client import CONTENT_TYPE_LATEST, generate_latest

from webapp import __version__, system
from webapp.i18n.languages import site_root
from webapp.paths import lab_runtime
from webapp.server import DOCTOR, SOCKETS
from webapp.server.http import responses
from webapp.server.http.network import shared_origin
from webapp.server.http.responses import JsonResponse
from webapp.server.http.static_files import BUNDLED, FOREVER, assets
from webapp.server.installation import installation
from webapp.server.logs import changed_settings
from webapp.server.monitoring import PREFIX, VALID_S, Diagnosis
from webapp.server.site import bearer_token, site

blueprint = Blueprint("server", __name__)


@blueprint.after_request
def _prevent_caching(response: Response) -> Response:
    response.headers.setdefault("Cache-Control", "no-store")
    return response


@blueprint.get("/healthz")
def healthz() -> Response:
    """Report that the process responds. It checks nothing else: if this fails, restart the server."""
    return JsonResponse({"alive": True})


@blueprint.get("/readyz")
def readyz() -> Response:
    """Report whether the server is ready for visitors."""
    faults = site().health.faults()
    response = JsonResponse({"ready": not faults, "faults": faults})
    response.status_code = 503 if faults else 200
    return response


@blueprint.get("/metrics")
def metrics() -> Response:
    """Return the metrics if QUORUMSCOPE_METRICS is on."""
    if site().settings.metrics == "off":
        abort(404)
    text = generate_latest(site().metrics.registry)
    if request.args.get("greenlets") == "1":
        # This scans all objects in memory, so it's slow.
        greenlets = [value for value in gc.get_objects() if isinstance(value, greenlet)]
        active = sum(not task.dead for task in greenlets)
        text += f"# TYPE {PREFIX}greenlets gauge\n{PREFIX}greenlets {active}\n".encode()
    return Response(text, content_type=CONTENT_TYPE_LATEST)


@blueprint.get(DOCTOR)
def doctor() -> Response:
    """Answer `quorumscope doctor`, which knows the site's secret. Others get 404."""
    if not site().doctor.validate(bearer_token(), VALID_S):
        abort(404)
    forwarded = request.headers.get("X-Forwarded-For", "").split(",")
    addresses = [address.strip() for address in forwarded if address.strip()]
    host = request.headers.get("Host", "")
    settings = changed_settings(site().settings)
    with site().lock:
        is_disk_low = site().storage.needs_reserve()
    diagnosis = Diagnosis(
        version=__version__,
        host=host,
        forwarded_for=addresses,
        open_files=system.open_files_max(),
        settings=settings,
        is_disk_low=is_disk_low,
        needs_restart=installation.check(),
        refused=site().metrics.limits_hit(),
    )
    return JsonResponse(diagnosis)


class SharedOrigin(Struct, frozen=True):
    """The address at which other devices find the site, or null if it isn't shared."""

    origin: str | None


@blueprint.get("/network")
def network() -> JsonResponse[SharedOrigin]:
    """Tell a page on the server's own computer where other devices find the site now."""
    return JsonResponse(SharedOrigin(shared_origin()))


@blueprint.get("/sitemap.xml")
def sitemap() -> Response:
    """List the public pages in all languages."""
    languages = site().app.extensions["languages"]
    urls = [responses.public_url(path, language) for language in languages for path in site().public_pages]
    return Response(render_template("server/sitemap.xml", urls=urls), mimetype="application/xml")


@blueprint.get("/robots.txt")
def robots() -> Response:
    """Keep crawlers from opening rooms. All pages stay allowed, or crawlers would never see their ``noindex``."""
    sitemap = responses.public_url("sitemap.xml") or ""
    sockets = urlsplit(sitemap).path.removesuffix("/sitemap.xml") + SOCKETS
    return Response(f"User-agent: *\nDisallow: {sockets}\nSitemap: {sitemap}\n", mimetype="text/plain")


@blueprint.get("/words/<version>/<language>/<path:script>.<suffix>")
def texts(version: str, language: str, script: str, suffix: str) -> Response:
    """Send the texts of a page's script. Their URL changes with them, so browsers can cache them forever."""
    languages = {offered.code: offered for offered in site().app.extensions["languages"]}
    if language not in languages or f"{BUNDLED}js/{script}_page.js" not in assets.files():
        abort(404)
    if suffix not in ("js", "json"):
        abort(404)
    current = responses.texts_of(script, languages[language])
    without_console = responses.texts_of(script, languages[language], may_show_console=False)
    if version == without_console.version:
        current = without_console
    headers = {"Cache-Control": FOREVER if version == current.version else "no-cache"}
    if suffix == "json":
        return Response(current.later or b"{}", mimetype="application/json", headers=headers)
    return Response(current.first, mimetype="text/javascript", headers=headers)


class LabRuntime(Struct, frozen=True):
    """The address of the ``folder`` with Python for browsers, or null if there's none."""

    folder: str | None


@blueprint.get("/python")
def runtime() -> JsonResponse[LabRuntime]:
    """Tell the lab where its runtime is. In a checkout, there's none until `make run` has built it."""
    folder = lab_runtime()
    return JsonResponse(LabRuntime(f"{site_root()}python/{folder.name}/" if folder else None))


@blueprint.get("/python/<version>/<name>")
def runtime_file(version: str, name: str) -> Response:
    """Send one of the runtime's files. They are stored compressed, and every browser accepts gzip."""
    folder = lab_runtime()
    if not folder or folder.name != version:
        abort(404)
    response = send_from_directory(folder, f"{name}.gz", download_name=name, conditional=False)
    response.headers.update({"Content-Encoding": "gzip", "Cache-Control": FOREVER})
    return response
