"""Read the settings from environment variables and from a file. If one is invalid, the server doesn't start.

docs/reference/settings.md explains each of them.
"""

import os
import re
from collections.abc import Callable, Mapping
from importlib.util import find_spec
from pathlib import Path
from typing import Annotated, Any, Literal, TypeAlias, get_args, get_type_hints
from urllib.parse import urlsplit

from msgspec import Struct

from webapp import system
from webapp.extras import install_command
from webapp.text_files import NotUtf8, file_text

# The variable that names another file with settings than the system's default.
SETTINGS_VARIABLE = "QUORUMSCOPE_SETTINGS"

ALL_INTERFACES = "0.0.0.0"
# A server can listen on all addresses, but a browser needs one.
_LOOPBACK = {ALL_INTERFACES: "127.0.0.1", "::": "::1"}

_OURS = "QUORUMSCOPE_"
# Kubernetes sets variables such as QUORUMSCOPE_PORT_8000_TCP for a service that's called quorumscope.
_KUBERNETES = re.compile(r"_PORT(_|$)|_SERVICE_")
# PostgreSQL's variables, such as PGHOST, only look like ours.
_POSTGRES_PREFIX = "PG"

# A line of the settings file. These values mean the same to systemd and to docker compose.
_LINE = re.compile(
    r"""\s*(?P<name>[A-Za-z_]\w*)=[\ \t]*
    (?: '(?P<literal>[^']*)' | "(?P<quoted>[^"\\]*)" | (?P<plain>(?!['"])(?:(?!\s\#)[^\\])*?) )\s*""",
    re.VERBOSE,
)

# The path of a translation inside its language's folder.
TRANSLATION = "LC_MESSAGES/messages.po"

AsyncMode: TypeAlias = Literal["eventlet", "gevent"]
Accounts: TypeAlias = Literal["none", "password", "oidc"]
SignUp: TypeAlias = Literal["open", "invited"]
Creators: TypeAlias = Literal["teachers", "everyone"]
LogStyle: TypeAlias = Literal["plain", "json"]
Switch: TypeAlias = Literal["off", "on"]


class SettingError(Exception):
    """An invalid setting. The message says which one, and what's allowed."""


class Variable(Struct, frozen=True):
    """An environment variable.

    Attributes:
        parse: Converts the value. Raises ValueError with a description of valid values.
        secret: Whether to hide the value in logs and errors.
    """

    variable: str
    parse: Callable[[str], Any] = str
    secret: bool = False


def _parser(
    is_valid: Callable[[str], object], expected: str, convert: Callable[[str], Any] = str
) -> Callable[[str], Any]:
    """Return a parser that only accepts valid values. ``is_valid`` can also raise ValueError for invalid ones."""

    def parse(value: str) -> Any:
        try:
            valid = is_valid(value)
        except ValueError:
            valid = False
        if not valid:
            raise ValueError(expected)
        return convert(value)

    return parse


def _integer(least: int, most: int) -> Callable[[str], int]:
    def is_valid(value: str) -> bool:
        return value.isascii() and value.isdecimal() and least <= int(value) <= most

    return _parser(is_valid, f"a whole number from {least} to {most}", int)


def _one_of(choices: Any) -> Callable[[str], str]:
    return _parser(get_args(choices).__contains__, " or ".join(get_args(choices)))


def _matching(pattern: str, expected: str) -> Callable[[str], str]:
    return _parser(re.compile(pattern).fullmatch, expected)


def _path(value: str) -> Path:
    """Replace ``~`` with the home folder. In a settings file, no shell has done that."""
    # Unlike this function, ``Path.expanduser`` raises an error for an unknown user.
    return Path(os.path.expanduser(value))  # noqa: PTH111


def _paths(value: str) -> tuple[Path, ...]:
    return tuple(map(_path, value.split(os.pathsep)))


def _data_folder(value: str) -> Path:
    """The server creates this folder, so a path that's misunderstood would start an empty site without an error."""
    folder = _path(value)
    if os.fspath(folder).startswith(("~", "$", "%")) and not value.startswith("."):
        raise ValueError("a path without variables or unknown users, such as ~/quorumscope")
    if value.startswith("~") and Path(value).exists():
        raise ValueError(f"{Path(value).absolute()} while that folder exists (it has the site's data)")
    return folder


def _is_postgres(value: str) -> bool:
    url = urlsplit(value)
    return url.scheme in ("postgresql", "postgres") and url.port != 0 and bool(url.username and url.path.strip("/"))


def _is_rate(value: str) -> object:
    # Imported here because settings are read before the standard library is patched.
    from limits import parse_many

    return value == "0" or parse_many(value)


_DAYS = _integer(0, 36_500)
_FOLDER = _parser(lambda value: _path(value).is_dir(), "an existing folder", _path)
_TRANSLATIONS = _parser(
    lambda value: any(_path(value).glob(f"*/{TRANSLATION}")), f"a folder with <language>/{TRANSLATION}", _path
)
_FILE = _parser(lambda value: _path(value).is_file(), "an existing file", _path)
_FILES = _parser(
    lambda value: all(path.is_file() for path in _paths(value)), f"existing files, separated by {os.pathsep!r}", _paths
)
_CONTACT = _matching(r"[^\s@/]+@[^\s@/]+|https?://\S+", "an e-mail address, or the URL of a page")
_ISSUER = _matching(r"https?://.+", "the address of an OpenID provider")
_DOMAIN = _matching(r"[^\s@/]+\.[^\s@/]+", "the part of an e-mail address after the @, such as school.example")
_CLAIM = _matching(r"[^\s=]+=\S.*", "a claim and its value, such as groups=teachers")
_SITE = _parser(
    re.compile(r"https?://[A-Za-z0-9.-]+(:[0-9]+)?(/[A-Za-z0-9_~-][A-Za-z0-9_~.-]*)*/?").fullmatch,
    "an address such as https://quorum.example.org or https://school.example/quorumscope",
    lambda value: value.rstrip("/"),
)
_POSTGRES = _parser(_is_postgres, "an address such as postgresql://user:password@host/name")
_RATE = _parser(
    _is_rate, '"0" (no limit), or limits such as "20/second;300/minute"', lambda value: "" if value == "0" else value
)


class ServerSettings(Struct, frozen=True):
    """All settings, each with its variable and default. For days and limits, 0 or "" means none."""

    host: Annotated[str, Variable("HOST")] = "127.0.0.1"
    port: Annotated[int, Variable("PORT", _integer(0, 65_535))] = 8000
    site: Annotated[str | None, Variable("QUORUMSCOPE_SITE", _SITE)] = None
    proxies: Annotated[int, Variable("QUORUMSCOPE_PROXIES", _integer(0, 5))] = 0
    async_mode: Annotated[AsyncMode, Variable("QUORUMSCOPE_ASYNC", _one_of(AsyncMode))] = "eventlet"
    data_dir: Annotated[Path, Variable("QUORUMSCOPE_DATA", _data_folder)] = Path("quorumscope-data")
    database_url: Annotated[str | None, Variable("DATABASE_URL", _POSTGRES, secret=True)] = None
    worker: Annotated[str, Variable("QUORUMSCOPE_WORKER", _matching(r"[A-Za-z0-9]", "one letter or digit"))] = ""
    lessons: Annotated[Path | None, Variable("QUORUMSCOPE_LESSONS", _FOLDER)] = None
    protocols: Annotated[tuple[Path, ...] | None, Variable("QUORUMSCOPE_PROTOCOLS", _FILES)] = None
    translations: Annotated[Path | None, Variable("QUORUMSCOPE_TRANSLATIONS", _TRANSLATIONS)] = None
    unload_after_s: Annotated[int, Variable("QUORUMSCOPE_UNLOAD_AFTER", _integer(1, 86_400))] = 60
    keep_rooms_days: Annotated[int, Variable("QUORUMSCOPE_KEEP_ROOMS", _DAYS)] = 0
    keep_recordings_days: Annotated[int, Variable("QUORUMSCOPE_KEEP_RECORDINGS", _DAYS)] = 0
    keep_classes_days: Annotated[int, Variable("QUORUMSCOPE_KEEP_CLASSES", _DAYS)] = 0
    contact: Annotated[str | None, Variable("QUORUMSCOPE_CONTACT", _CONTACT)] = None
    class_creators: Annotated[Creators, Variable("QUORUMSCOPE_CLASS_CREATORS", _one_of(Creators))] = "teachers"
    accounts: Annotated[Accounts, Variable("QUORUMSCOPE_ACCOUNTS", _one_of(Accounts))] = "none"
    sign_up: Annotated[SignUp, Variable("QUORUMSCOPE_SIGN_UP", _one_of(SignUp))] = "invited"
    oidc_issuer: Annotated[str | None, Variable("QUORUMSCOPE_OIDC_ISSUER", _ISSUER)] = None
    oidc_client_id: Annotated[str | None, Variable("QUORUMSCOPE_OIDC_CLIENT_ID")] = None
    oidc_client_secret: Annotated[str | None, Variable("QUORUMSCOPE_OIDC_CLIENT_SECRET", secret=True)] = None
    allowed_domain: Annotated[str | None, Variable("QUORUMSCOPE_OIDC_DOMAIN", _DOMAIN)] = None
    allowed_claim: Annotated[str | None, Variable("QUORUMSCOPE_OIDC_CLAIM", _CLAIM)] = None
    lti: Annotated[Path | None, Variable("QUORUMSCOPE_LTI", _FILE)] = None
    log_style: Annotated[LogStyle, Variable("QUORUMSCOPE_LOG", _one_of(LogStyle))] = "plain"
    metrics: Annotated[Switch, Variable("QUORUMSCOPE_METRICS", _one_of(Switch))] = "off"
    request_timeout_s: Annotated[int, Variable("QUORUMSCOPE_REQUEST_TIMEOUT", _integer(0, 86_400))] = 75
    new_rooms: Annotated[str, Variable("QUORUMSCOPE_NEW_ROOMS", _RATE)] = "3000/minute;20000/hour"
    megabytes_stored: Annotated[str, Variable("QUORUMSCOPE_MEGABYTES_STORED", _RATE)] = "500/hour;2000/day"
    disk_reserve_mb: Annotated[int, Variable("QUORUMSCOPE_DISK_RESERVE", _integer(0, 1_000_000))] = 200
    memory_mb: Annotated[int, Variable("QUORUMSCOPE_MEMORY", _integer(0, 1_000_000))] = 400
    commands: Annotated[str, Variable("QUORUMSCOPE_COMMANDS", _RATE)] = "60/second;3000/minute"
    kilobytes: Annotated[str, Variable("QUORUMSCOPE_KILOBYTES", _RATE)] = "2000/minute"
    wrong_codes: Annotated[str, Variable("QUORUMSCOPE_WRONG_CODES", _RATE)] = "600/minute;3000/hour;6000/day"

    @property
    def path(self) -> str:
        """The site's path on its host, such as /quorumscope, or "" if it has the host for itself."""
        return urlsplit(self.site or "").path

    @property
    def address(self) -> str:
        """The site's public address, or the local one if there's none. It has no slash at the end."""
        return self.site or local_origin(self.host, self.port)

    @property
    def contact_link(self) -> str | None:
        is_email = self.contact and "@" in self.contact and "://" not in self.contact
        return f"mailto:{self.contact}" if is_email else self.contact

    @property
    def has_proxy(self) -> bool:
        """Whether the server is behind a proxy. It has no TLS, so an https address takes one, too."""
        return self.proxies > 0 or (self.site or "").startswith("https://")

    @property
    def offers_lti(self) -> bool:
        """Whether learning platforms can register. That takes a public address, and the libraries."""
        return bool(self.lti or self.site) and find_spec("pylti1p3") is not None

    @property
    def is_shared(self) -> bool:
        """Whether other devices reach the server directly, at an address that it has to find."""
        return self.host == ALL_INTERFACES and not self.site and not self.proxies


def local_origin(host: str, port: int) -> str:
    """Return where this computer's browser finds a server that listens on an address."""
    host = _LOOPBACK.get(host, host)
    return f"http://[{host}]:{port}" if ":" in host else f"http://{host}:{port}"


# The environment variables by their fields in ``ServerSettings``.
SETTINGS: dict[str, Variable] = {
    field: hint.__metadata__[0] for field, hint in get_type_hints(ServerSettings, include_extras=True).items()
}

_VARIABLES = {SETTINGS_VARIABLE, *(setting.variable for setting in SETTINGS.values())}


def read_settings(environ: Mapping[str, str]) -> ServerSettings:
    """Read all settings from the settings file and the environment, which wins. Raises SettingError."""
    return from_environment(_read_file(environ) | dict(environ))


def settings_file(environ: Mapping[str, str]) -> Path:
    """Return the path of the settings file. By default, it doesn't have to exist."""
    return _path(environ.get(SETTINGS_VARIABLE) or str(system.SETTINGS_FILE))


def _read_file(environ: Mapping[str, str]) -> dict[str, str]:
    path = settings_file(environ)
    try:
        lines = file_text(path).splitlines()
    except FileNotFoundError:
        if environ.get(SETTINGS_VARIABLE):
            raise SettingError(f"{SETTINGS_VARIABLE} is {path}, which doesn't exist.") from None
        return {}
    except NotUtf8 as error:
        raise SettingError(f"Can't read the settings in {path}: {error}") from None
    except OSError as error:
        # systemd reads the file as root, and passes its content to the service, which may not be allowed to read it.
        if isinstance(error, PermissionError) and environ.get("SYSTEMD_EXEC_PID") == str(os.getpid()):
            return {}
        hint = f" Run the command as {system.SUPERUSER}." if isinstance(error, PermissionError) else ""
        raise SettingError(f"Can't read the settings in {path}: {error.strerror}.{hint}") from None
    variables: dict[str, str] = {}
    for number, line in enumerate(lines, 1):
        if not line.strip() or line.lstrip().startswith(("#", ";")):
            continue
        if (parts := _LINE.fullmatch(line)) is None:
            # Don't show the line, because it may contain a password.
            raise SettingError(
                f"{path}, line {number}: write NAME=value. Put special characters in single quotes, and comments above."
            )
        if _is_misspelled(parts["name"]):
            raise SettingError(f"{path}, line {number}: {_no_such_setting(parts['name'])}")
        variables[parts["name"]] = parts["literal"] or parts["quoted"] or parts["plain"] or ""
    return variables


def from_environment(environ: Mapping[str, str]) -> ServerSettings:
    """Read all settings. Empty variables count as unset. Raises SettingError."""
    for name, value in environ.items():
        # The environment belongs to other programs, too, so only names with our prefix are checked.
        has_prefix = name.upper().startswith(_OURS) and not _KUBERNETES.search(name)
        if value and has_prefix and _is_misspelled(name):
            raise SettingError(_no_such_setting(name))
    given: dict[str, Any] = {}
    for field, setting in SETTINGS.items():
        if value := environ.get(setting.variable):
            try:
                given[field] = setting.parse(value)
            except ValueError as expected:
                shown = "" if setting.secret else f", not {value!r}"
                raise SettingError(f"{setting.variable} must be {expected}{shown}.") from None
    settings = ServerSettings(**given)
    for field, setting in SETTINGS.items():
        if settings.accounts == "oidc" and field.startswith("oidc_") and field not in given:
            raise SettingError(f"QUORUMSCOPE_ACCOUNTS is oidc: {setting.variable} must be set.")
    _require_extras(settings)
    return settings


def _require_extras(settings: ServerSettings) -> None:
    """Raise SettingError if a setting needs a library that isn't installed."""
    for is_needed, why, module in (
        (settings.async_mode == "gevent", "QUORUMSCOPE_ASYNC=gevent", "gevent"),
        (settings.accounts == "oidc", "QUORUMSCOPE_ACCOUNTS=oidc", "authlib"),
        (settings.lti, "QUORUMSCOPE_LTI", "pylti1p3"),
        (settings.database_url, "DATABASE_URL", "pg8000"),
    ):
        if is_needed and find_spec(module) is None:
            raise SettingError(f"{why} needs another library. Run: {install_command('site')}")


def _is_misspelled(name: str) -> bool:
    """Return True for a name that looks like a setting, but isn't one. Others, such as TZ, are for other programs."""
    if name in _VARIABLES or name.startswith(_POSTGRES_PREFIX):
        return False
    return name.upper().startswith("QUORUM") or _closest_setting(name, similarity_min=0.75) is not None


def _no_such_setting(name: str) -> str:
    closest = _closest_setting(name, similarity_min=0.6)
    hint = f"Did you mean {closest}?" if closest else "See /docs/reference/settings/ on your site."
    return f"There is no setting {name}. {hint}"


def _closest_setting(name: str, similarity_min: float) -> str | None:
    """Return the setting with the most similar name, whatever its case, and with or without the prefix."""
    # Most starts don't need this module.
    from difflib import get_close_matches

    by_short_name = {variable.removeprefix(_OURS): variable for variable in _VARIABLES}
    prefix, _, rest = name.upper().partition("_")
    has_prefix = get_close_matches(prefix, ["QUORUMSCOPE", "QS"])
    matches = get_close_matches(rest if has_prefix else name.upper(), by_short_name, n=1, cutoff=similarity_min)
    return by_short_name[matches[0]] if matches else None
