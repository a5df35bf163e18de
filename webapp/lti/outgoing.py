"""Requests to platforms. An answer can't be endless, or lead us to another server. PyLTI1p3 has no such limits."""

import threading
import time
from concurrent.futures import Future
from io import BytesIO
from typing import Any
from urllib.parse import urljoin

import requests
from pylti1p3.service_connector import REQUESTS_USER_AGENT
from requests.adapters import HTTPAdapter
from urllib3.exceptions import HTTPError
from urllib3.util import parse_url

TIMEOUT_S = 10
# A list of 10,000 members has about 3 MB.
ANSWER_BYTES_MAX = 5_000_000
_CHUNK_BYTES = 65_536
_REDIRECTS_MAX = 3


class BadAnswer(requests.RequestException):
    """A platform's answer is too large, or leads to another server."""


def platform_session() -> requests.Session:
    """Return a session with our limits. Its requests raise RequestException."""
    session = requests.Session()
    session.headers["User-Agent"] = REQUESTS_USER_AGENT
    session.max_redirects = _REDIRECTS_MAX
    for scheme in ("http://", "https://"):
        session.mount(scheme, _LimitedAdapter())
    return session


def is_same_origin(url: str, other_url: str) -> bool:
    try:
        return _origin(url) == _origin(other_url)
    except ValueError:
        return False


def origin_of(url: str) -> str | None:
    """Return a URL's scheme, host, and port, as in "https://example.org". Return None if it isn't on the web."""
    try:
        parts = parse_url(url)
    except ValueError:
        return None
    return f"{parts.scheme}://{parts.netloc}" if parts.scheme in ("http", "https") and parts.host else None


def _origin(url: str) -> tuple[str | None, str | None, int]:
    # This is the parser that makes the connection. With a backslash, urlsplit finds another host.
    parts = parse_url(url)
    return parts.scheme, parts.host, parts.port or (443 if parts.scheme == "https" else 80)


class _LimitedAdapter(HTTPAdapter):
    def send(self, request: requests.PreparedRequest, *_: Any, **options: Any) -> requests.Response:
        # A socket's timeout starts again with each byte. So another thread reads, and this one watches the time.
        answer: Future[requests.Response] = Future()

        def fetch() -> None:
            try:
                answer.set_result(self._fetch(request, options))
            except HTTPError as error:
                answer.set_exception(requests.ConnectionError(error))
            except Exception as error:
                answer.set_exception(error)

        threading.Thread(target=fetch, daemon=True).start()
        try:
            return answer.result(TIMEOUT_S)
        except TimeoutError:
            raise requests.Timeout("the answer took too long") from None

    def _fetch(self, request: requests.PreparedRequest, options: dict[str, Any]) -> requests.Response:
        deadline_s = time.monotonic() + TIMEOUT_S
        body = bytearray()
        with super().send(request, **options | {"timeout": TIMEOUT_S}) as response:
            if response.is_redirect:
                check_stays(response.url, urljoin(response.url, response.headers["Location"]))
            while chunk := response.raw.read1(_CHUNK_BYTES, decode_content=True):
                body += chunk
                if len(body) > ANSWER_BYTES_MAX:
                    raise BadAnswer("the answer is too large")
                if time.monotonic() > deadline_s:
                    raise TimeoutError
        response.raw = BytesIO(body)
        return response


def check_stays(url: str, next_url: str) -> None:
    """Raise BadAnswer if a redirect or a next page is on another server."""
    if not is_same_origin(url, next_url):
        raise BadAnswer("the answer leads to another server")


def failure_reason(error: Exception) -> str:
    """Name an error without its text, which can quote the platform's answer."""
    if isinstance(error, BadAnswer):
        return str(error)
    if isinstance(error, requests.exceptions.SSLError):
        return "TLS failed. For a private CA, set REQUESTS_CA_BUNDLE"
    if (answer := getattr(error, "response", None)) is not None and not answer.ok:
        return f"status {answer.status_code}"
    # An answer that isn't JSON is both.
    is_network = isinstance(error, OSError) and not isinstance(error, ValueError)
    return type(error).__name__ if is_network else "unexpected answer"
