"""``quorumscope doctor``: say what's wrong with a site, and what to do."""

import os
import pwd
import shutil
import stat
import sys
from collections.abc import Generator, Iterator
from contextlib import closing
from pathlib import Path

import click
from sqlalchemy import select

from webapp.cli.doctor_requests import WITHIN_S, check_server, check_site
from webapp.cli.findings import Finding, ok, problem, unknown
from webapp.server.health import SECRET
from webapp.server.runtime_folder import runtime_folder
from webapp.settings import SETTINGS, ServerSettings, SettingError, read_settings, settings_file
from webapp.store.database import Database, sqlite_url
from webapp.store.log_store import StoreFailed
from webapp.store.migrations import NoDatabase, TooOld, latest_revision, revision
from webapp.store.opening import database_file, existing_file
from webapp.store.tables import secrets

MEGABYTE = 1 << 20
FREE_MB_MIN = 500

NO_DATABASE = (
    "Start the server, which creates it. If the server uses another one, set QUORUMSCOPE_DATA or DATABASE_URL to the"
    " same value."
)


@click.command()
def doctor() -> None:
    """Check the site, and say how to fix what's wrong.

    Run it as root on the server's computer, while the server is running. The exit code is 1 if something is broken.
    """
    broken = False
    for finding in _findings():
        broken |= finding.state == "PROBLEM"
        click.echo(f"{finding.state:<9}{finding.sentence}")
    sys.exit(1 if broken else 0)


def _findings() -> Iterator[Finding]:
    try:
        settings = read_settings(os.environ)
    except SettingError as error:
        yield problem(f"Nothing else can be checked, because a setting is invalid. {error}")
        return
    yield from check_settings(settings)
    if not settings.database_url:
        yield from check_files(settings)
    secret = yield from check_database(settings)
    if settings.redis_url:
        yield check_redis(settings.redis_url)
    yield from check_server(settings, secret)
    if settings.site:
        yield from check_site(settings, settings.site, secret)


def check_settings(settings: ServerSettings) -> Iterator[Finding]:
    """Find settings that don't fit together, and passwords that everyone can read."""
    found = list(_contradictions(settings))
    path = settings_file(os.environ)
    has_secrets = any(setting.secret and getattr(settings, field) for field, setting in SETTINGS.items())
    if has_secrets and path.is_file() and path.stat().st_mode & stat.S_IROTH:
        found.append(problem(f"Every user can read the passwords in {path}. Run: chmod o-r {path}"))
    source = f"{path} and environment variables" if path.exists() else f"environment variables. {path} doesn't exist"
    yield from found or [ok(f"The settings are valid. They come from {source}.")]


def _contradictions(settings: ServerSettings) -> Iterator[Finding]:
    if settings.accounts != "none" and not (settings.site or "").startswith("https://"):
        yield problem(
            f"QUORUMSCOPE_ACCOUNTS is {settings.accounts}, but the site has no https address, so others can read"
            " passwords and cookies. Set QUORUMSCOPE_SITE to an address that starts with https://."
        )
    if (runtime := runtime_folder(settings)) and not runtime.is_dir():
        yield problem("QUORUMSCOPE_RUNTIME has nothing for this version. Run: quorumscope build-runtime")
    if (settings.worker or settings.redis_url) and not settings.database_url:
        yield problem(
            "QUORUMSCOPE_WORKER and REDIS_URL are for workers that share a PostgreSQL database. Set DATABASE_URL."
        )


def check_files(settings: ServerSettings) -> Iterator[Finding]:
    """Check the owner and the permissions of the SQLite database, and the free disk space."""
    path = database_file(settings).absolute()
    try:
        folder = path.parent.stat()
        files = [file for file in (path, Path(f"{path}-wal"), Path(f"{path}-shm")) if file.exists()]
        found = [finding for file in files for finding in _check_file(file, folder.st_uid)]
        free_mb = shutil.disk_usage(path.parent).free // MEGABYTE
    except OSError:
        # ``check_database`` says why.
        return
    if folder.st_mode & stat.S_IWOTH:
        found.append(problem(f"Every user can replace the database. Run: chmod o-w {path.parent}"))
    yield from found or [ok(f"The data in {path.parent} belongs to {_user(folder.st_uid)}, and is private.")]
    if free_mb < FREE_MB_MIN:
        yield problem(f"Only {free_mb} MB are free in {path.parent}. Delete old data, or use a larger disk.")
    else:
        yield ok(f"The data has {free_mb:,} MB of free disk space.")


def _check_file(file: Path, owner: int) -> Iterator[Finding]:
    found = file.stat()
    if found.st_uid != owner:
        yield problem(
            f"{file} belongs to {_user(found.st_uid)}, but its folder to {_user(owner)}. So the server may not be able"
            f" to use it. Run: chown {_user(owner)} {file}"
        )
    if found.st_mode & 0o077 or found.st_mode & 0o600 != 0o600:
        yield problem(f"Only {_user(owner)} should be able to read and write {file}. Run: chmod 600 {file}")


def _user(uid: int) -> str:
    try:
        return pwd.getpwuid(uid).pw_name
    except KeyError:
        return str(uid)


def check_database(settings: ServerSettings) -> Generator[Finding, None, bytes | None]:
    """Check whether the database works, without changing it. Return the site's secret if there is one."""
    try:
        url = settings.database_url or sqlite_url(existing_file(settings))
    except NoDatabase:
        yield problem(f"There is no database in {settings.data_dir.absolute()}. {NO_DATABASE}")
        return None
    except StoreFailed as error:
        yield unknown(f"Can't check the database: {error}")
        return None
    try:
        with closing(Database(url)) as database:
            found = revision(database)
            if found is None:
                yield problem(f"The database is empty. {NO_DATABASE}")
                return None
            if found != latest_revision():
                yield problem("The database is from an older version of Quorumscope. Restart the server to migrate it.")
                return None
            # This fails if the database is read-only.
            with database.transaction() as connection:
                secret: bytes | None = connection.scalar(select(secrets.c.secret).where(secrets.c.name == SECRET))
    except TooOld as error:
        yield problem(f"Can't use the database: {error}.")
        return None
    except StoreFailed as error:
        yield problem(f"Can't use the database: {error}. Correct that, or restore a backup.")
        return None
    yield ok(f"The database works, and has the tables of this version ({found}).")
    return secret


def check_redis(url: str) -> Finding:
    """Check whether Redis responds."""
    # Most sites don't need it.
    from redis import Redis, RedisError

    try:
        with closing(Redis.from_url(url, socket_timeout=WITHIN_S, socket_connect_timeout=WITHIN_S)) as redis:
            redis.ping()
    except RedisError as error:
        return problem(f"Redis doesn't respond: {str(error).rstrip('.')}. Start it, or correct REDIS_URL.")
    return ok("Redis responds.")
