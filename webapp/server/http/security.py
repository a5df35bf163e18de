"""Security headers, and checks that run before anything else handles a request.

For the threats, see docs/guides/security.md.
"""

import re
from base64 import b64encode
from collections.abc import Iterable
from hashlib import sha256
from typing import Any
from urllib.parse import urlsplit
from wsgiref.types import StartResponse, WSGIApplication, WSGIEnvironment

from flask import Flask, Response, g, request, url_for
from markupsafe import Markup
from werkzeug.middleware.proxy_fix import ProxyFix

from engine.model.outcomes import Refused
from webapp.i18n.catalog import ENGLISH, Language
from webapp.i18n.languages import site_root
from webapp.server import DOCTOR, MONITORING, SOCKETS
from webapp.server.http.network import is_own_host, shared_origin
from webapp.server.http.static_files import PREFIX
from webapp.server.site import site
from webapp.settings import ServerSettings

FOR_ANY_HOST = (*MONITORING, DOCTOR, PREFIX)
SAFE_METHODS = frozenset({"GET", "HEAD", "OPTIONS"})
# A learning platform's pages send forms to these endpoints. Its signature and a nonce protect them instead.
FOR_PLATFORMS = ("lti.login", "lti.launch", "lti.enter")

HSTS_S = 365 * 24 * 3600

# What a page can load, apart from scripts and frames. 'self' includes WebSockets.
_PAGE = {
    "default-src": "'none'",
    "style-src": "'self'",
    "font-src": "'self'",
    "img-src": "'self' data: blob:",
    "connect-src": "'self'",
    "frame-src": "'self'",
    "form-action": "'self'",
    "base-uri": "'none'",
    "object-src": "'none'",
}
# Other responses can't load anything, even if a browser can be tricked into showing them as a page.
_NO_PAGE = {"default-src": "'none'", "form-action": "'none'", "base-uri": "'none'"}
# The lab's frame inherits the policy of its page, and then restricts it. The hash allows FRAME_SCRIPT in
# static/js/lab/sandbox.js. A frame with its own URL and policy wouldn't load offline.
LAB_SCRIPTS = "'wasm-unsafe-eval' blob: 'sha256-LDMofkMy2IHBJJaFKviR2oct8p3GS6coKtCZgRKTSEo='"
# The search of the docs adds a style element. Its hash changes with the version of Zensical.
DOCS_STYLES = "'sha256-zV3MQ6fgtrLsb57hODGckspIoXP1cxpLFmTHZ7TV13k='"

_HEADERS = {
    "X-Content-Type-Options": "nosniff",
    # Anyone who knows a room's URL can enter it, so other sites must not see the URL.
    "Referrer-Policy": "same-origin",
    "Permissions-Policy": "camera=(), geolocation=(), microphone=(), payment=(), usb=()",
    "Cross-Origin-Opener-Policy": "same-origin",
}

_REFUSED = "quorumscope.refused"


def guard_pages(app: Flask, settings: ServerSettings) -> None:
    """Add security headers and cookie flags, and refuse changes that pages of other sites request."""
    https = (settings.site or "").startswith("https://")
    app.config |= {
        "SESSION_COOKIE_SAMESITE": "Lax",
        "SESSION_COOKIE_SECURE": https,
        # Other sites on this host don't get the cookies.
        "APPLICATION_ROOT": settings.path or "/",
    }
    app.before_request(check_origin)
    app.add_template_global(is_embeddable)
    app.add_template_global(allow_inline)

    @app.after_request
    def add_headers(response: Response) -> Response:
        for name, value in _HEADERS.items():
            response.headers.setdefault(name, value)
        embedded = is_embeddable()
        response.headers["Content-Security-Policy"] = _policy(response.mimetype == "text/html", embedded)
        if not embedded:
            response.headers["Cross-Origin-Resource-Policy"] = "same-origin"
        if https:
            response.headers["Strict-Transport-Security"] = f"max-age={HSTS_S}"
        return response


def guard_all(app: Flask, everything: WSGIApplication, settings: ServerSettings) -> WSGIApplication:
    """Return a gate in front of ``everything``: the pages and the sockets.

    It refuses requests for other hosts, and connections to the sockets from other sites, with a page that shows why.
    Socket.IO's own check isn't enough. It accepts connections without an Origin header, and trusts X-Forwarded-Host
    from any client.
    """
    origin = _origin(settings.site)

    def gate(environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        path = environ.get("PATH_INFO", "")
        if origin is not None and not path.startswith(FOR_ANY_HOST) and _host(environ, origin) != origin:
            environ[_REFUSED] = Refused("other_host", site=settings.site or "")
        elif origin is None and not path.startswith(FOR_ANY_HOST) and _may_be_rebound(environ, settings):
            environ[_REFUSED] = Refused("unknown_host")
        elif path.startswith(SOCKETS) and is_cross_site(environ, origin):
            environ[_REFUSED] = Refused("cross_site")
        else:
            return everything(environ, start_response)
        return Flask.wsgi_app(app, environ, start_response)

    if not settings.proxies:
        return gate
    # Proxies pass on the original Host. Don't trust X-Forwarded-Host: if the proxy doesn't set it, the client can.
    return ProxyFix(gate, x_for=settings.proxies, x_proto=settings.proxies, x_host=0, x_port=0, x_prefix=0)


def _may_be_rebound(environ: WSGIEnvironment, settings: ServerSettings) -> bool:
    """Return True if a request may be for a stranger's domain that points to this computer."""
    # A proxy decides which names it serves. And browsers always name a host.
    if settings.proxies or _is_from_https(environ) or "HTTP_HOST" not in environ:
        return False
    host = urlsplit(_host(environ, "http:") or "").hostname or ""
    return host != settings.host.lower() and not is_own_host(host)


def _is_from_https(environ: WSGIEnvironment) -> bool:
    """Return True if a browser says that it used HTTPS. That takes a proxy, even if the settings have none.

    A page can forge X-Forwarded-Proto, but not these headers. Without HTTPS, only localhost gets Sec-Fetch-Site.
    """
    origin = environ.get("HTTP_ORIGIN")
    return "HTTP_SEC_FETCH_SITE" in environ if origin is None else origin.startswith("https://")


def is_embeddable() -> bool:
    """Return True if other sites can embed the requested page."""
    return f"{request.path}/".startswith("/embed/") or g.get("allows_any_frame", False)


def allow_any_frame() -> None:
    """Let any site embed the answer to this request."""
    g.allows_any_frame = True


def allow(directive: str, *urls: str) -> None:
    """Add this site and the origins of these URLs to a directive of the answer's Content-Security-Policy."""
    for origin in map(_origin, urls):
        # Other characters could add a wildcard, or another directive.
        if origin and re.fullmatch(r"[\w.:/-]+", origin, re.ASCII):
            g.setdefault("allowed_origins", {}).setdefault(directive, {"'self'"}).add(origin)


def is_lab(path: str) -> bool:
    """Return True if the page at this path runs a learner's code."""
    return f"{path}/".startswith("/lab/")


def check_origin() -> None:
    """Raise Refused if the gate has refused the request, or if a page of another site requests a change."""
    if _REFUSED in request.environ:
        # If the request or a variable kept it, its traceback would close a cycle.
        raise request.environ.pop(_REFUSED)
    is_open = request.method in SAFE_METHODS or request.endpoint in FOR_PLATFORMS
    if not is_open and is_cross_site(request.environ, _origin(site().settings.site)):
        raise Refused("cross_site")


def is_cross_site(environ: WSGIEnvironment, site: str | None) -> bool:
    """Return True if a browser sent this for a page of another site. Other clients are allowed."""
    if environ.get("HTTP_SEC_FETCH_SITE", "none") not in ("same-origin", "none"):
        return True
    origin = environ.get("HTTP_ORIGIN")
    if origin is None:
        return False
    if site is not None:
        return bool(origin != site)
    # A proxy that isn't configured may add HTTPS, so compare only the hosts.
    page_origin = _origin(origin)
    return page_origin is None or page_origin != _host(environ, page_origin)


def address(endpoint: str, language: Language = ENGLISH, **values: Any) -> str:
    """Return a page's full URL, with the configured address of the site or that of the request."""
    scheme = "https" if request.scheme == "https" else "http"
    origin = _origin(site().settings.site) or f"{scheme}://{request.host}"
    path = url_for(endpoint, **values).removeprefix(f"{request.script_root}/")
    return origin + site_root() + language.folder + path


def shared_address(endpoint: str, language: Language = ENGLISH, **values: Any) -> str:
    """Return a page's full URL for another device, where localhost wouldn't work."""
    url = address(endpoint, language, **values)
    origin = shared_origin()
    return urlsplit(url)._replace(netloc=urlsplit(origin).netloc).geturl() if origin else url


def _policy(is_page: bool, embedded: bool) -> str:
    """Return the Content-Security-Policy header for the response to the current request."""
    if is_page:
        scripts = ["'self'", *g.get("inline_scripts", [])]
        if is_lab(request.path):
            scripts.append(LAB_SCRIPTS)
        policy = _PAGE | {"script-src": " ".join(scripts)}
        if request.blueprint == "docs":
            policy["style-src"] = f"'self' {DOCS_STYLES}"
    else:
        policy = dict(_NO_PAGE)
    policy["frame-ancestors"] = "'none'"
    for directive, origins in g.get("allowed_origins", {}).items():
        policy[directive] = " ".join(sorted(origins))
    if embedded:
        # Even "*" would exclude slides that are opened from a disk.
        del policy["frame-ancestors"]
    return "; ".join(f"{name} {value}" for name, value in policy.items())


def allow_inline(script: Markup) -> Markup:
    """Allow an inline script by its hash."""
    digest = b64encode(sha256(script.encode()).digest()).decode()
    g.setdefault("inline_scripts", []).append(f"'sha256-{digest}'")
    return script


def _origin(address: str | None) -> str | None:
    """Return the origin (scheme, host, and port) as browsers write it, or None if it's not HTTP."""
    try:
        parts = urlsplit(address or "")
        port = parts.port
    except ValueError:
        return None
    default_port = {"http": 80, "https": 443}.get(parts.scheme)
    if default_port is None or not parts.hostname:
        return None
    host = f"[{parts.hostname}]" if ":" in parts.hostname else parts.hostname
    return f"{parts.scheme}://{host}" + ("" if port in (None, default_port) else f":{port}")


def _host(environ: WSGIEnvironment, like: str) -> str | None:
    """Return the origin that the request is for, with the same scheme as ``like``."""
    host = environ.get("HTTP_HOST", "")
    # With one of these, a part of the header would be read as a user, a path, or a query.
    if any(character in host for character in "@/\\?#"):
        return None
    scheme = like.partition(":")[0]
    return _origin(f"{scheme}://{host}")
