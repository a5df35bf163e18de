"""Download a package from npm's registry, or from the user's mirror. npm itself would need 60 MB of Node.js.

These of npm's settings apply, from the environment or the user's .npmrc: registry, https-proxy, proxy, and cafile.
The file can also have a registry's _authToken or _auth.
"""

import base64
import os
import re
import ssl
from http.client import HTTPException
from pathlib import Path
from urllib.parse import unquote, urlsplit
from urllib.request import HTTPSHandler, ProxyHandler, Request, build_opener

import truststore
from packageurl.contrib.purl2url import get_download_url

from webapp.static_site import CannotBuild

TIMEOUT_S = 15


def download(name: str, version: str) -> bytes:
    """Return a package's .tgz file. The caller checks its hash. Raises CannotBuild, with one sentence."""
    settings = _settings()
    public = urlsplit(get_download_url(f"pkg:npm/{name.replace('@', '%40')}@{version}"))
    given = settings.get("registry") or f"{public.scheme}://{public.netloc}"
    registry = re.sub(r"//[^/]*@", "//", given).rstrip("/")
    try:
        request = Request(registry + public.path)
        if authorization := _authorization(given, settings):
            request.add_unredirected_header("Authorization", authorization)
        try:
            return _fetch(request, settings)
        except OSError, HTTPException:
            # One lost connection among dozens shouldn't end the setup.
            return _fetch(request, settings)
    except (OSError, HTTPException, ValueError) as error:
        raise CannotBuild(
            f"Can't download from npm's registry at {registry} ({getattr(error, 'reason', error)}), so check your"
            " connection, or set npm_config_registry to a mirror that works."
        ) from error


def _fetch(request: Request, settings: dict[str, str]) -> bytes:
    # On macOS, Python doesn't trust the system's certificates by default.
    context = truststore.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    if certificates := settings.get("cafile") or os.environ.get("NODE_EXTRA_CA_CERTS"):
        context.load_verify_locations(Path(certificates).expanduser())
    proxy = settings.get("https-proxy") or settings.get("proxy")
    proxies = {"https": proxy} if proxy else None
    with build_opener(HTTPSHandler(context=context), ProxyHandler(proxies)).open(request, timeout=TIMEOUT_S) as reply:
        return reply.read()


def _settings() -> dict[str, str]:
    from_environment = {
        name.lower().removeprefix("npm_config_").replace("_", "-"): value
        for name, value in os.environ.items()
        if name.lower().startswith("npm_config_") and value
    }
    file = Path(from_environment.get("userconfig") or Path.home() / ".npmrc")
    text = file.read_text(encoding="utf-8-sig", errors="replace") if file.is_file() else ""
    lines = re.findall(r"^\s*([^#;\s=]+) *= *(.*)", text, re.M)
    return {name: os.path.expandvars(value.strip().strip("\"'")) for name, value in lines} | from_environment


def _authorization(registry: str, settings: dict[str, str]) -> str | None:
    """Return the header for this registry. The credentials of other registries never leave the computer."""
    address = urlsplit(registry)
    if address.username:
        credentials = unquote(f"{address.username}:{address.password or ''}")
        return f"Basic {base64.b64encode(credentials.encode()).decode()}"
    # Such as //example.org/npm/:_authToken. The longest path wins.
    for name in sorted(settings, key=len, reverse=True):
        scope, _, kind = name.rpartition(":")
        scheme = {"_authToken": "Bearer", "_auth": "Basic"}.get(kind)
        if scheme and scope and f"//{address.netloc}{address.path}/".startswith(scope.rstrip("/") + "/"):
            return f"{scheme} {settings[name]}"
    return None
