"""The part of `quorumscope doctor` that sends requests: to the server directly, and through the site's proxies."""

import http.client
import json
import os
import ssl
import time
from base64 import b64encode
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from email.utils import parsedate_to_datetime
from urllib.parse import urlsplit

import msgspec

from webapp import __version__
from webapp.cli.findings import Finding, ok, problem, unknown
from webapp.paths import DOCTOR, SOCKETS
from webapp.server.health import Diagnosis, Fault, doctor_signer
from webapp.server.logs import changed_settings
from webapp.settings import SETTINGS, ServerSettings, settings_file

WITHIN_S = 10
CLOCK_S_MAX = 60
OPEN_FILES_MIN = 4_096

# Workers have different values of these settings.
OF_EACH_WORKER = ("host", "port", "worker")

# An address for examples (RFC 5737). If a proxy keeps it, the addresses after it come from proxies.
FAKE_ADDRESS = "192.0.2.1"

FAULTS: dict[Fault, str] = {
    "stopping": "The server is stopping. Start it again.",
    "not_ticking": "The clock of all rooms is stuck. Restart the server, and report its log.",
    "store_failed": "The server can't use its database. Its log says why.",
    "disk_full": "The disk is full, so the server stores nothing. Delete old data, or use a larger disk.",
}

_WEBSOCKET = {
    "Connection": "Upgrade",
    "Upgrade": "websocket",
    "Sec-WebSocket-Version": "13",
    "Sec-WebSocket-Key": b64encode(bytes(16)).decode(),
}


@contextmanager
def _get(address: str, path: str, **headers: str) -> Iterator[http.client.HTTPResponse]:
    """Send a request. Raises OSError, or HTTPException if the answer isn't HTTP."""
    parts = urlsplit(address)
    connect = http.client.HTTPSConnection if parts.scheme == "https" else http.client.HTTPConnection
    with closing(connect(parts.netloc, timeout=WITHIN_S)) as connection:
        connection.request("GET", parts.path + path, headers={"Host": parts.netloc} | headers)
        yield connection.getresponse()


def _diagnose(address: str, secret: bytes) -> Diagnosis | None:
    """Ask the server what it knows. Return None if it doesn't accept the site's secret."""
    token = doctor_signer(secret).sign("doctor").decode()
    headers = {"Authorization": f"Bearer {token}", "X-Forwarded-For": FAKE_ADDRESS}
    with _get(address, DOCTOR, **headers) as answer, suppress(msgspec.DecodeError):
        # Other programs send other answers.
        return msgspec.json.decode(answer.read(), type=Diagnosis)
    return None


def check_server(settings: ServerSettings, secret: bytes | None) -> Iterator[Finding]:
    """Check the server at HOST and PORT."""
    host = {"0.0.0.0": "127.0.0.1", "::": "::1"}.get(settings.host, settings.host)
    address = f"http://{f'[{host}]' if ':' in host else host}:{settings.port}"
    if settings.port == 0:
        yield unknown("Can't find the server, because PORT is 0. Set PORT to the server's port.")
        return
    try:
        with _get(address, "/readyz") as answer:
            faults = json.loads(answer.read())["faults"]
        diagnosis = secret and _diagnose(address, secret)
    except OSError as error:
        yield problem(f"No server answers at {address} ({_reason(error)}). Start it, or correct HOST and PORT.")
        return
    except (http.client.HTTPException, ValueError, LookupError, TypeError):
        yield problem(f"Another program answers at {address}. Set HOST and PORT to the server's address.")
        return
    if faults:
        yield from (problem(FAULTS.get(fault, f"The server isn't ready: {fault}.")) for fault in faults)
    else:
        yield ok(f"The server at {address} is ready.")
    if secret is None:
        return
    if not diagnosis:
        yield problem(
            f"The server at {address} doesn't know the database's secret. Restart it. If that doesn't help, it uses"
            " another database: set QUORUMSCOPE_DATA or DATABASE_URL to the same value for the server and this command."
        )
        return
    if diagnosis.version != __version__:
        yield problem(f"The server still runs version {diagnosis.version}. Restart it to use {__version__}.")
    ours, theirs = changed_settings(settings), diagnosis.settings
    if different := [
        setting.variable
        for field, setting in SETTINGS.items()
        if field not in OF_EACH_WORKER and ours.get(field) != theirs.get(field)
    ]:
        yield problem(
            f"The server runs with other values of {', '.join(different)}. If you have changed them, restart it."
            f" Otherwise, move them to {settings_file(os.environ)}, so that commands see them, too."
        )
    # -1 means that there is no limit.
    if 0 <= diagnosis.open_files < OPEN_FILES_MIN:
        yield problem(
            f"The server can open only {diagnosis.open_files} files, and each viewer needs one. Raise the limit"
            " (LimitNOFILE=65536 in systemd)."
        )
    else:
        yield ok("The server uses this database, and can open enough files.")


def check_site(settings: ServerSettings, site: str, secret: bytes | None) -> Iterator[Finding]:
    """Check the way from visitors through the proxies to the server."""
    try:
        diagnosis = _diagnose(site, secret) if secret else None
        if diagnosis and diagnosis.host != urlsplit(site).netloc:
            yield problem(
                f"The proxy changes the Host header to {diagnosis.host}, so the server refuses all visitors. Let the"
                " proxy forward it unchanged."
            )
            return
        with _get(site, "/") as answer:
            status, date = answer.status, answer.headers["Date"]
        if status >= 400:
            yield problem(
                f"{site} answers with the error {status}. Check that its proxy forwards requests to the server's"
                " HOST and PORT."
            )
            return
        if status >= 300:
            yield problem(
                f"{site} redirects visitors. Set QUORUMSCOPE_SITE to the address in the browser. If it has a path, let"
                " the proxy pass that on, too."
            )
            return
        yield ok(f"{site} shows its page.")
        yield check_clock(date)
        yield _check_proxies(settings, diagnosis)
        yield _check_websocket(site)
    except ConnectionRefusedError:
        yield problem(f"No proxy answers at {site}. Start it.")
    except ssl.SSLCertVerificationError as error:
        yield problem(f"Browsers don't trust the certificate of {site}: {error.verify_message}. Replace it.")
    except (OSError, http.client.HTTPException) as error:
        # Some networks don't let a computer reach its own public address.
        yield unknown(f"Can't reach {site} from this computer: {_reason(error)}. Try it from another network.")


def check_clock(date: str | None) -> Finding:
    if date is None:
        return unknown("Can't compare the clocks, because the site sends no Date header.")
    late_s = abs(time.time() - parsedate_to_datetime(date).timestamp())
    if late_s > CLOCK_S_MAX:
        return problem(
            f"The clocks of this computer and the site differ by {late_s:.0f} s. Synchronize them, for example with"
            " timedatectl set-ntp true."
        )
    return ok("The clock is right.")


def _check_proxies(settings: ServerSettings, diagnosis: Diagnosis | None) -> Finding:
    if diagnosis is None:
        return unknown("Can't count the proxies, because the site's server doesn't know the database's secret.")
    addresses = diagnosis.forwarded_for
    count = len(addresses[addresses.index(FAKE_ADDRESS) + 1 :] if FAKE_ADDRESS in addresses else addresses)
    is_behind_proxy = settings.proxies or (settings.site or "").startswith("https://")
    if count == 0 and is_behind_proxy:
        return problem(
            "The proxy doesn't send the visitor's address, so all visitors share one rate limit. Let it set"
            " X-Forwarded-For. If there is no proxy, set QUORUMSCOPE_PROXIES to 0."
        )
    if count != settings.proxies:
        return problem(
            f"QUORUMSCOPE_PROXIES is {settings.proxies}, but the number of proxies is {count}. Set it to {count}, and"
            " restart the server."
        )
    return ok(f"QUORUMSCOPE_PROXIES is right: {count}.")


def _check_websocket(site: str) -> Finding:
    try:
        with _get(site, f"{SOCKETS}?EIO=4&transport=websocket", **_WEBSOCKET) as answer:
            # The server sends the first message. It's a text frame (RFC 6455, section 5.2).
            if answer.status == 101 and answer.fp.read(1) == b"\x81":
                return ok("WebSockets get through.")
            reason = f"status {answer.status}"
    except (OSError, http.client.HTTPException) as error:
        reason = _reason(error)
    return problem(f"WebSockets don't get through ({reason}), so nothing moves. Let the proxy forward them.")


def _reason(error: Exception) -> str:
    return getattr(error, "strerror", None) or str(error) or type(error).__name__
