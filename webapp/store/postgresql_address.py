"""Turn a PostgreSQL address into arguments for pg8000. Its options mean what they do in libpq, or they're refused."""

import ssl
from typing import Any
from urllib.parse import parse_qsl, unquote

from sqlalchemy import URL

from webapp.store.log_store import StoreFailed

_OPTIONS = ("host", "port", "sslmode", "sslrootcert")
_SSL_MODES = ("disable", "allow", "prefer", "require", "verify-ca", "verify-full")
_DEFAULT_PORT = 5432


def refuse_empty_options(address: str) -> None:
    """Raise StoreFailed if an option has no value. SQLAlchemy drops those, so this needs the address as text."""
    # A password can have a question mark.
    query = address.rpartition("@")[2].partition("?")[2]
    for name, value in parse_qsl(query, keep_blank_values=True):
        if not value:
            raise _refused(f"{name} needs exactly one value")


def connect_arguments(url: URL) -> dict[str, Any]:
    """Return where and how to connect. Raises StoreFailed."""
    options = _options(url)
    host = options.get("host") or unquote(url.host or "localhost")
    port = options.get("port") or str(url.port or _DEFAULT_PORT)
    if "," in host:
        raise _refused("several hosts aren't supported")
    if not (port.isdecimal() and 0 < int(port) < 2**16):
        raise _refused("port must be a number from 1 to 65535")
    place = {"unix_sock": f"{host}/.s.PGSQL.{port}"} if host.startswith("/") else {"host": host, "port": int(port)}
    return place | {"ssl_context": _tls(options.get("sslmode"), options.get("sslrootcert"))}


def _options(url: URL) -> dict[str, str]:
    for name, values in url.normalized_query.items():
        if name not in _OPTIONS:
            raise _refused(f"the option {name} isn't supported. The options are {', '.join(_OPTIONS)}")
        if len(values) > 1:
            raise _refused(f"{name} needs exactly one value")
    return {name: value for name, [value] in url.normalized_query.items()}


def _tls(mode: str | None, root: str | None) -> ssl.SSLContext | bool | None:
    """Return a context, or pg8000's word for TLS without a check (True), if it's offered (None), or never (False)."""
    if mode not in (None, *_SSL_MODES):
        raise _refused(f"sslmode must be one of {', '.join(_SSL_MODES)}")
    if root == "system":
        # Anyone can get a certificate from a public authority, so it only proves something with the host's name.
        if mode not in (None, "verify-full"):
            raise _refused("sslrootcert=system needs sslmode=verify-full")
        return _verifying(None, checks_name=True)
    if mode == "verify-full":
        return _verifying(root, checks_name=True)
    if root:
        if mode not in (None, "require", "verify-ca"):
            raise _refused(f"sslmode={mode} wouldn't enforce sslrootcert. Use sslmode=verify-full")
        return _verifying(root, checks_name=False)
    if mode == "verify-ca":
        raise _refused("sslmode=verify-ca needs sslrootcert=FILE. For a public authority, use sslmode=verify-full")
    return {"disable": False, "require": True}.get(mode or "prefer")


def _verifying(root_file: str | None, *, checks_name: bool) -> ssl.SSLContext:
    try:
        context = ssl.create_default_context(cafile=root_file)
    except OSError as error:
        reason = "it has no certificate in the PEM format" if isinstance(error, ssl.SSLError) else error.strerror
        raise _refused(f"sslrootcert={root_file} can't be read: {reason}") from None
    context.check_hostname = checks_name
    # Python is stricter than libpq about a certificate's optional fields, which a school's own authority may omit.
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    return context


def _refused(reason: str) -> StoreFailed:
    # Don't show the address, because it may contain a password.
    return StoreFailed(f"in the database's address, {reason}")
