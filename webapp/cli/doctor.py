"""``quorumscope doctor``: say what's wrong with a site, and what to do."""

import http.client
import os
import shutil
import ssl
import stat
import sys
import time
from base64 import b64encode
from collections.abc import Callable, Iterable, Iterator
from contextlib import ExitStack, closing, contextmanager, suppress
from email.utils import parsedate_to_datetime
from functools import partial
from itertools import islice
from pathlib import Path
from typing import TYPE_CHECKING, Literal
from urllib.parse import urlsplit

import click
import msgspec
from msgspec import Struct
from sqlalchemy import select

from engine.model.outcomes import Refused
from webapp import __version__, system
from webapp.classroom.model.events import read_event
from webapp.classroom.model.platform import PlatformConnection
from webapp.classroom.model.state import fold
from webapp.classroom.people.personal_data import read_log
from webapp.cli.console import json_option
from webapp.cli.status import Status, overall, status_help
from webapp.cli.upgrade import upgrade_effects
from webapp.extras import install_command
from webapp.lessons.experiment import BrokenLesson
from webapp.paths import lab_runtime
from webapp.server import DOCTOR, SOCKETS
from webapp.server.http.network import leads_here
from webapp.server.jobs.enforced import unenforced_limits
from webapp.server.jobs.pool import JOB_S_MAX
from webapp.server.limits.retention import wall_ms
from webapp.server.logs import changed_settings
from webapp.server.monitoring import SECRET, Diagnosis, Fault, doctor_signer
from webapp.settings import SETTINGS, ServerSettings, SettingError, read_settings, settings_file
from webapp.store.account_store import AccountStore
from webapp.store.ballast import spare_space
from webapp.store.database import Database, sqlite_url
from webapp.store.log_store import StoreFailed
from webapp.store.opening import database_file, existing_file
from webapp.store.platform_store import PlatformStore
from webapp.store.schema import REVISION, NoDatabase, OtherTables, has_tables, is_upgraded, revision_of
from webapp.store.sql_store import SqlClassStore, SqlLogStore
from webapp.store.tables import secrets

if TYPE_CHECKING:
    from webapp.lti.platforms import Platform, Platforms

# A platform's newest courses may have been deleted there.
COURSES_TRIED_MAX = 3


class Finding(Struct, frozen=True):
    """The result of a check, as a sentence. For a problem, it also says what to do."""

    state: Literal["OK", "NOTE", "PROBLEM", "UNKNOWN"]
    sentence: str


ok = partial(Finding, "OK")
# Nothing is broken, but people will notice a difference.
note = partial(Finding, "NOTE")
problem = partial(Finding, "PROBLEM")
# The check wasn't possible. This says nothing about the site.
unknown = partial(Finding, "UNKNOWN")


MEGABYTE = 1 << 20
FREE_MB_MIN = 500

NO_DATABASE = (
    "Start the server, which creates it. If the server uses another one, set QUORUMSCOPE_DATA or DATABASE_URL to the"
    " same value."
)

INVITE = "To invite a teacher, run: quorumscope accounts invite"
TURN_ON_ACCOUNTS = (
    "Existing classes and their links work. For teachers at other computers, set QUORUMSCOPE_ACCOUNTS=password, and"
    f" restart the server. {INVITE}"
)
STRANGERS_CLASSES = (
    "So a stranger can slow down a lecture, keep students out, and use up the memory and the disk's reserve. See"
    " /docs/guides/accounts/ on your site."
)


_STATUSES = {"OK": Status.OK, "NOTE": Status.OK, "PROBLEM": Status.VIOLATED, "UNKNOWN": Status.UNKNOWN}


@click.command(
    epilog=status_help(ok="nothing is broken", violated="something is broken", unknown="a check wasn't possible")
)
@json_option
def doctor(as_json: bool) -> None:
    """Check the site, and say how to fix what's wrong.

    Run it on the server's computer while the server is running, as root if that's a service.

    Before an upgrade, run the new version's doctor. It changes nothing, and lists what the upgrade will affect.
    """
    statuses = set()
    for finding in _findings():
        statuses.add(_STATUSES[finding.state])
        click.echo(msgspec.json.encode(finding) if as_json else f"{finding.state:<9}{finding.sentence}")
    sys.exit(overall(statuses))


def _findings() -> Iterator[Finding]:
    try:
        settings = read_settings(os.environ)
    except SettingError as error:
        yield problem(f"Nothing else can be checked, because a setting is invalid. {error}")
        return
    yield from check_settings(settings)
    yield from check_retention(settings)
    yield check_creators(settings)
    yield check_lab()
    yield from check_system()
    if not settings.database_url:
        yield from check_files(settings)
    with spare_space(settings.data_dir):
        finding, secret = check_database(settings)
        yield finding
        if finding.state == "OK":
            yield from check_upgrade(settings)
            yield from check_accounts(settings)
    yield from check_server(settings, secret)
    if settings.site:
        yield from check_site(settings, settings.site, secret)
    try:
        yield from check_lti(settings, has_database=finding.state == "OK")
    except StoreFailed as error:
        yield unknown(f"Can't check the learning platforms: {error}")


def check_settings(settings: ServerSettings) -> Iterator[Finding]:
    """Find settings that don't fit together, and passwords that everyone can read."""
    problems = list(_contradictions(settings))
    path = settings_file(os.environ)
    has_secrets = any(setting.secret and getattr(settings, field) for field, setting in SETTINGS.items())
    if has_secrets and path.is_file() and system.permissions(path) & stat.S_IROTH:
        problems.append(problem(f"Every user can read the passwords in {path}. Run: chmod o-r {path}"))
    source = f"{path} and environment variables" if path.exists() else f"environment variables. {path} doesn't exist"
    yield from problems or [ok(f"The settings are valid. They come from {source}.")]
    if settings.proxies and not settings.site:
        yield ok("The server answers for every name that its proxy passes on. Set QUORUMSCOPE_SITE to choose one.")
    elif settings.is_shared:
        yield ok("The server answers for IP addresses and this computer's names. For another, set QUORUMSCOPE_SITE.")


def check_retention(settings: ServerSettings) -> Iterator[Finding]:
    """Remind the operator of a public site that nothing expires."""
    periods = settings.keep_rooms_days, settings.keep_recordings_days, settings.keep_classes_days
    if settings.has_proxy and not any(periods):
        yield note(
            "Nothing expires, so the database keeps growing, and students' data stays. To delete what no one opens, set"
            " QUORUMSCOPE_KEEP_ROOMS, QUORUMSCOPE_KEEP_RECORDINGS, and QUORUMSCOPE_KEEP_CLASSES to a number of days."
        )


def _contradictions(settings: ServerSettings) -> Iterator[Finding]:
    if settings.accounts != "none" and not (settings.site or "").startswith("https://"):
        yield problem(
            f"QUORUMSCOPE_ACCOUNTS is {settings.accounts}, but the site has no https address, so others can read"
            " passwords and cookies. Set QUORUMSCOPE_SITE to an address that starts with https://."
        )
    if settings.worker and not settings.database_url:
        yield problem("QUORUMSCOPE_WORKER is for workers that share a PostgreSQL database. Set DATABASE_URL.")


def check_creators(settings: ServerSettings) -> Finding:
    """Say who can create a class, and warn if that's everyone, or if teachers are left out."""
    if settings.class_creators == "everyone":
        return note(f"QUORUMSCOPE_CLASS_CREATORS lets everyone create classes. {STRANGERS_CLASSES}")
    if settings.accounts != "none":
        is_filtered = settings.accounts == "oidc" and (settings.allowed_domain or settings.allowed_claim)
        if settings.sign_up == "open" and not is_filtered:
            return note(f"QUORUMSCOPE_SIGN_UP is open, so everyone can create classes. {STRANGERS_CLASSES}")
        return ok("Only teachers can create classes: with an account, or from a learning platform.")
    if settings.has_proxy or (settings.site and not leads_here(settings.site, settings.port)):
        return note(f"No one can create a class, except from a learning platform. {TURN_ON_ACCOUNTS}")
    if settings.host in ("127.0.0.1", "::1", "localhost"):
        return ok("Only someone at this computer can create a class.")
    return note(
        "Only someone at this computer can create a class. Its links also work elsewhere. To let teachers create"
        " classes at other computers, the site needs HTTPS and accounts. See /docs/guides/accounts/ on your site."
    )


def check_accounts(settings: ServerSettings) -> list[Finding]:
    """Find teachers who still need an invitation."""
    if settings.accounts == "none" or settings.sign_up == "open" or settings.class_creators == "everyone":
        return []
    url = settings.database_url or sqlite_url(database_file(settings))
    try:
        with closing(Database(url, read_only=True)) as database:
            store = AccountStore(database)
            has_accounts = bool(store.all_accounts())
            unowned = store.count_unowned_classes()
    except StoreFailed as error:
        return [unknown(f"Can't check the accounts: {error}")]
    findings = [] if has_accounts else [note(f"No teacher has an account yet. {INVITE}")]
    if unowned:
        findings.append(
            note(
                f"Classes that are in no account: {unowned}. Their links work. But for next term's class, their"
                f" teachers need an account, unless they come from a learning platform. {INVITE}"
            )
        )
    return findings


def check_lab() -> Finding:
    """Check that this installation has the files that run the lab's Python in a browser."""
    folder = lab_runtime()
    if folder and all((folder / name).is_file() for name in ("lab.bin.gz", "0-pyodide.wasm.gz")):
        return ok("The lab has its Python for browsers.")
    return problem(
        "The lab can't run code, because its Python for browsers is missing. In a checkout, `make run` builds it (see"
        " .venv/install.log). Otherwise, install Quorumscope again."
    )


def check_system() -> Iterator[Finding]:
    """Find out which limits of a job this computer enforces."""
    if not system.SUITS_PUBLIC_SITES:
        yield note(f"{system.NAME} is fine for a class in your network. Run a public site on Linux.")
    if missing := unenforced_limits():
        yield note(
            f"This computer can't limit the {' or the '.join(missing)} of a calculation. The server still stops each"
            f" one after {JOB_S_MAX:g} s."
        )
    else:
        yield ok("Calculations have limits for their memory and their processor time.")


def check_files(settings: ServerSettings) -> Iterator[Finding]:
    """Check who can use the SQLite database, and the free disk space."""
    path = database_file(settings).absolute()
    try:
        access = _check_modes(path) if system.HAS_FILE_MODES else [_check_place(path.parent)]
        free_mb = shutil.disk_usage(path.parent).free // MEGABYTE
    except OSError:
        # ``check_database`` says why.
        return
    yield from access
    if free_mb < FREE_MB_MIN:
        yield problem(f"Only {free_mb} MB are free in {path.parent}. Delete old data, or use a larger disk.")
    else:
        yield ok(f"The data has {free_mb:,} MB of free disk space.")


def _check_modes(database: Path) -> list[Finding]:
    folder = database.parent.stat()
    files = [file for file in (database, Path(f"{database}-wal"), Path(f"{database}-shm")) if file.exists()]
    problems = [finding for file in files for finding in _check_file(file, folder.st_uid)]
    if folder.st_mode & stat.S_IWOTH:
        problems.append(problem(f"Every user can replace the database. Run: chmod o-w {database.parent}"))
    owner = system.user_name(folder.st_uid)
    return problems or [ok(f"The data in {database.parent} belongs to {owner}, and is private.")]


def _check_place(folder: Path) -> Finding:
    if folder.resolve().is_relative_to(Path.home().resolve()):
        return ok(f"The data in {folder} is inside your user folder.")
    return unknown(f"Can't check who can read the data in {folder}. On a shared computer, move it to {Path.home()}.")


def _check_file(file: Path, owner: int) -> Iterator[Finding]:
    status = file.stat()
    name = system.user_name(owner)
    if status.st_uid != owner:
        yield problem(
            f"{file} belongs to {system.user_name(status.st_uid)}, but its folder to {name}. So the server may not be"
            f" able to use it. Run: chown {name} {file}"
        )
    others_have_access = status.st_mode & 0o077 != 0
    owner_can_read_and_write = status.st_mode & 0o600 == 0o600
    if others_have_access or not owner_can_read_and_write:
        yield problem(f"Only {name} should be able to read and write {file}. Run: chmod 600 {file}")


def check_database(settings: ServerSettings) -> tuple[Finding, bytes | None]:
    """Check whether the database works, without changing it. Also return the site's secret if there is one."""
    try:
        url = settings.database_url or sqlite_url(existing_file(settings))
    except NoDatabase:
        return problem(f"There is no database in {settings.data_dir.absolute()}. {NO_DATABASE}"), None
    except StoreFailed as error:
        return unknown(f"Can't check the database: {error}"), None
    try:
        with closing(Database(url)) as database:
            if not has_tables(database):
                return problem(f"The database is empty. {NO_DATABASE}"), None
            # This fails if the database is read-only.
            with database.transaction() as connection:
                revision = revision_of(connection)
                secret = connection.scalar(select(secrets.c.secret).where(secrets.c.name == SECRET))
    except OtherTables as error:
        return problem(f"Can't use the database: {error}."), None
    except StoreFailed as error:
        return problem(f"Can't use the database: {error}. Correct that, or restore a backup."), None
    if revision != REVISION:
        return ok("The database works."), secret
    return ok(f"The database works, and has the tables of this version ({REVISION})."), secret


def check_upgrade(settings: ServerSettings) -> list[Finding]:
    """Say what this version changes for the stored runs and classes."""
    url = settings.database_url or sqlite_url(database_file(settings))
    try:
        with closing(Database(url, read_only=True)) as database:
            notes = [note(effect) for effect in upgrade_effects(SqlLogStore(database), settings.lessons)]
    except BrokenLesson as broken:
        return [problem(f"The server can't start with the lesson {broken.problems[0]}. Correct it.")]
    except StoreFailed as error:
        return [unknown(f"Can't check the runs and classes: {error}")]
    return notes or [ok("All runs are from this engine version, and the site has every assigned item.")]


def check_lti(settings: ServerSettings, *, has_database: bool) -> Iterator[Finding]:
    """Check the platforms that are registered by hand, and those in the database."""
    with spare_space(settings.data_dir), ExitStack() as stack:
        store = None
        connections: Callable[[], Iterable[PlatformConnection]] = list
        if has_database:
            url = settings.database_url or sqlite_url(database_file(settings))
            database = stack.enter_context(closing(Database(url, read_only=True)))
            if is_upgraded(database):
                store = PlatformStore(database, wall_ms)
                connections = partial(_connections, database, store)
        if not settings.lti and not (store and store.registrations()):
            return
        if settings.offers_lti:
            yield from check_platforms(settings.lti, store, connections)
        else:
            yield problem(
                "A learning platform is registered, but can't use this site. Set QUORUMSCOPE_SITE, and run: "
                + install_command("site")
            )


def _connections(database: Database, store: PlatformStore) -> Iterator[PlatformConnection]:
    """Yield what each class knows about its course, the newest class first."""
    classes = SqlClassStore(SqlLogStore(database))
    for class_id in store.indexed_classes():
        with suppress(Refused):
            yield fold(read_event(entry.event) for entry in read_log(classes, class_id)).platform


def check_platforms(
    path: Path | None,
    store: PlatformStore | None = None,
    connections: Callable[[], Iterable[PlatformConnection]] = list,
) -> Iterator[Finding]:
    """Fetch each learning platform's keys, as for a launch, an access token, and the columns of one of its courses."""
    # Only a site with LTI has its libraries.
    from webapp.lti.launches import SCORE_SCOPE
    from webapp.lti.outgoing import failure_reason
    from webapp.lti.platforms import Platforms, fetch_keys

    try:
        platforms = Platforms(path, store)
    except SettingError as error:
        yield problem(str(error))
        return
    for platform in platforms.all:
        name = f"{platform.issuer} (client {platform.client_id})"
        if platform in platforms.in_file:
            keys_advice = f"Check key_set_url in {path}."
            token_advice = f"Check client_id and auth_token_url in {path}."
        else:
            keys_advice = f"Check that this computer can reach {platform.key_set_url}."
            token_advice = "If the tool was deleted there, use `quorumscope lti remove`."
        try:
            fetch_keys(platform.key_set_url)
        except Exception as error:
            reason = failure_reason(error)
            yield problem(f"Can't get the keys of {name}, so no one can sign in from there ({reason}). {keys_advice}")
            continue
        try:
            platforms.connector(platform).get_access_token([SCORE_SCOPE])
        except Exception as error:
            yield problem(
                f"{name} gives no access token, so it gets no grades ({failure_reason(error)}). The platform must"
                f" accept grades, and reach this site's /lti/jwks. {token_advice}"
            )
        else:
            yield ok(f"{name} sends its keys, and an access token for grades.")
            own = (connection for connection in connections() if _is_on(connection, platform))
            yield _check_course(name, platforms, islice(own, COURSES_TRIED_MAX))


def _is_on(connection: PlatformConnection, platform: Platform) -> bool:
    course = connection.course
    return course is not None and (course.issuer, course.client_id) == (platform.issuer, platform.client_id)


def _check_course(name: str, platforms: Platforms, connections: Iterable[PlatformConnection]) -> Finding:
    """Read the columns of the first course that still exists."""
    from webapp.lti.services import CourseServices, Unavailable

    finding = note(f"{name} has no connected course yet, so its gradebook wasn't checked.")
    for connection in connections:
        assert connection.course
        course = f"the columns of “{connection.title}” on {name}"
        services = CourseServices(platforms, connection.course, connection.services)
        try:
            if services.columns() is not None:
                return ok(f"This site can read {course}.")
        except Unavailable as outage:
            return problem(f"Can't read {course} ({outage}). Check that the platform works.")
        if services.refusal_status == 401:
            return problem(
                f"Can't read {course} (status 401), so it gets no grades. Its web server may drop the Authorization"
                f" header. Ask its administrator to pass that on to {connection.name}."
            )
        reason = f"status {services.refusal_status}" if services.refusal_status else "it offers no list of them"
        finding = unknown(f"Can't read {course} ({reason}). Unless it has ended, open an activity, and check again.")
    return finding


# Requests: to the server directly, and through the site's proxies


WITHIN_S = 10
CLOCK_S_MAX = 60
# Earlier refusals are only in the log.
REFUSED_WITHIN_S = 3_600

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
    if ":" in host:
        host = f"[{host}]"  # IPv6
    address = f"http://{host}:{settings.port}"
    if settings.port == 0:
        yield unknown("Can't find the server, because PORT is 0. Set PORT to the server's port.")
        return
    try:
        with _get(address, "/readyz") as answer:
            faults = msgspec.json.decode(answer.read())["faults"]
        diagnosis = secret and _diagnose(address, secret)
    except OSError as error:
        yield problem(f"No server answers at {address} ({_reason(error)}). Start it, or correct HOST and PORT.")
        return
    except http.client.HTTPException, ValueError, LookupError, TypeError:
        yield problem(f"Another program answers at {address}. Set HOST and PORT to the server's address.")
        return
    problems = [problem(FAULTS.get(fault, f"The server isn't ready: {fault}.")) for fault in faults or ()]
    yield from problems or [ok(f"The server at {address} is ready.")]
    if secret is None:
        return
    if not diagnosis:
        yield problem(
            f"The server at {address} doesn't know the database's secret. Restart it. If that doesn't help, it uses"
            " another database: set QUORUMSCOPE_DATA or DATABASE_URL to the same value for the server and this command."
        )
        return
    yield from _check_diagnosis(settings, diagnosis)


def _check_diagnosis(settings: ServerSettings, diagnosis: Diagnosis) -> Iterator[Finding]:
    """Check what the running server says about itself: its version, its settings, refusals, and its open files."""
    if diagnosis.needs_restart:
        yield problem("The server's files have changed since it started, so some requests may fail. Restart it.")
    elif diagnosis.version != __version__:
        yield note(f"The server runs version {diagnosis.version}. To use {__version__}, upgrade and restart it.")
    our_settings = changed_settings(settings)
    different = [
        setting.variable
        for field, setting in SETTINGS.items()
        if field not in OF_EACH_WORKER and our_settings.get(field) != diagnosis.settings.get(field)
    ]
    if different:
        yield problem(
            f"The server runs with other values of {', '.join(different)}. If you have changed them, restart it."
            f" Otherwise, move them to {settings_file(os.environ)}, so that commands see them, too."
        )
    if diagnosis.is_disk_low:
        yield problem(
            "Only the disk's reserve is left, so the server refuses sandboxes, chapters, and new classes. Live classes,"
            " votes, and hand-ins still work. Free some space. For the classes' sizes, run:"
            " quorumscope classes list"
        )
    if recent := {code: ago_s for code, ago_s in diagnosis.refused.items() if ago_s < REFUSED_WITHIN_S}:
        # It may only be a stranger at their limit, and they must not make the command fail.
        yield note(
            f"The server has refused people within the last hour: {', '.join(sorted(recent))}. The last time was"
            f" {min(recent.values())} s ago. Its log says how often. See /docs/reference/limits/ on your site."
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
            status = answer.status
            date = answer.headers["Date"]
        if status >= 400:
            yield problem(
                f"{site} answers with the error {status}. Check that its proxy forwards requests to the server's"
                " HOST and PORT."
            )
        elif status >= 300:
            yield problem(
                f"{site} redirects visitors. Set QUORUMSCOPE_SITE to the address in the browser. If it has a path, let"
                " the proxy pass that on, too."
            )
        else:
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
    difference_s = abs(time.time() - parsedate_to_datetime(date).timestamp())
    if difference_s > CLOCK_S_MAX:
        return problem(
            f"The clocks of this computer and the site differ by {difference_s:.0f} s. Synchronize them, for example"
            f" {system.SET_CLOCK}."
        )
    return ok("The clock is right.")


def _check_proxies(settings: ServerSettings, diagnosis: Diagnosis | None) -> Finding:
    if diagnosis is None:
        return unknown("Can't count the proxies, because the site's server doesn't know the database's secret.")
    addresses = diagnosis.forwarded_for
    if FAKE_ADDRESS in addresses:
        addresses = addresses[addresses.index(FAKE_ADDRESS) + 1 :]
    # Each proxy adds one address.
    count = len(addresses)
    if count == 0 and settings.has_proxy:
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
