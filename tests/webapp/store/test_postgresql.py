"""Problems that only a database server has: races, lost connections, restarts, and hangs."""

import socket
import ssl
import subprocess
import sys
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import closing, suppress
from urllib.parse import quote

import certifi
import pytest
from sqlalchemy import make_url, text

from tests.support.services import Postgres
from tests.support.store import NUMBERS, class_entry, entry, room
from webapp.store.database import Database
from webapp.store.log_store import ClassRow, DiskFull, SeqTaken, StoreFailed
from webapp.store.postgresql_address import connect_arguments
from webapp.store.schema import REVISION, ensure_tables
from webapp.store.sql_store import SqlClassStore, SqlLogStore


@pytest.fixture
def url(postgres: Postgres) -> str:
    """The URL of a database with tables."""
    url = postgres.create(f"test_{next(NUMBERS)}")
    database = Database(url)
    ensure_tables(database)
    database.close()
    return url


@pytest.fixture
def logs(url: str) -> Iterator[SqlLogStore]:
    logs = SqlLogStore(Database(url))
    yield logs
    logs.close()


def test_a_full_disk_has_its_own_error(logs: SqlLogStore) -> None:
    logs.create(room("a"), claim=True)
    with logs.database.connect() as connection:
        connection.exec_driver_sql(
            "CREATE FUNCTION full_disk() RETURNS trigger LANGUAGE plpgsql AS "
            "$$ BEGIN RAISE SQLSTATE '53100' USING MESSAGE = 'No space left on device'; END $$"
        )
        for table in ("log", "secrets"):
            connection.exec_driver_sql(
                f"CREATE TRIGGER full_disk BEFORE INSERT ON {table} EXECUTE FUNCTION full_disk()"
            )
    for write in (lambda: logs.append("a", entry(1)), logs.check):
        with pytest.raises(DiskFull, match="No space left"):
            write()
    for table in ("log", "secrets"):
        logs.database.execute(text(f"DROP TRIGGER full_disk ON {table}"))
    logs.check()
    logs.append("a", entry(1))


def test_two_processes_that_compete_for_a_room_write_one_history(url: str, logs: SqlLogStore) -> None:
    logs.create(room("a"))
    accepted: list[tuple[int, str]] = []
    faults = list[BaseException]()

    def has_recovered() -> bool:
        """Return True until both processes have owned the room, or something else failed."""
        return not faults and (len(accepted) < 90 or len({name for _, name in accepted}) < 3)

    def race(name: str) -> None:
        mine = SqlLogStore(Database(url))
        try:
            while has_recovered():
                mine.claim("a")
                # Read after taking the room. New entries are this process's own until the other takes it.
                seq = len(mine.entries("a"))
                with suppress(SeqTaken):
                    while has_recovered():
                        seq += 1
                        mine.append("a", entry(seq, actor=name))
                        accepted.append((seq, name))
        except BaseException as fault:
            faults.append(fault)
        finally:
            mine.close()

    racers = [threading.Thread(target=race, args=(name,)) for name in ("one", "other", "third")]
    for racer in racers:
        racer.start()
    for racer in racers:
        racer.join(600)
    assert faults == []
    assert not any(racer.is_alive() for racer in racers)
    log = logs.entries("a")
    assert [stored.seq for stored in log] == list(range(1, len(log) + 1))
    assert sorted(accepted) == [(stored.seq, stored.actor) for stored in log], "each accepted one, and nothing else"
    assert len({name for _, name in accepted}) == 3


def test_a_former_owner_cannot_append_after_the_new_one_has_read_the_log(url: str, logs: SqlLogStore) -> None:
    logs.create(room("a"), claim=True)
    other = SqlLogStore(Database(url))
    outcome: list[str] = []

    def append() -> None:
        try:
            logs.append("a", entry(1))
            outcome.append("appended")
        except SeqTaken:
            outcome.append("taken")

    with other.database.transaction() as connection:
        # Like ``take``, but with an open transaction. The append has to wait, and then finds the new owner.
        connection.exec_driver_sql("UPDATE rooms SET owner = 'other' WHERE id = 'a'")
        appending = threading.Thread(target=append)
        appending.start()
        appending.join(0.5)
        assert appending.is_alive(), outcome
    appending.join(20)
    other.close()
    assert outcome == ["taken"]
    assert logs.entries("a") == []


@pytest.mark.parametrize("seqs", [[1], [1, 2]])
def test_events_wait_for_a_claim_of_their_class_and_are_refused(url: str, logs: SqlLogStore, seqs: list[int]) -> None:
    classes = SqlClassStore(logs)
    classes.create_class(ClassRow("c", "CODE"))
    classes.claim("c")
    other = Database(url)
    with ThreadPoolExecutor() as threads, other.transaction() as connection:
        connection.exec_driver_sql("UPDATE classes SET owner = 'other' WHERE id = 'c'")
        appending = threads.submit(classes.append_to_class, "c", [class_entry(seq) for seq in seqs])
        assert wait([appending], timeout=0.5).not_done
    other.close()
    assert isinstance(appending.exception(), SeqTaken)
    assert classes.class_entries("c") == []


def test_after_a_restart_of_the_database_the_next_call_works(postgres: Postgres, logs: SqlLogStore) -> None:
    logs.create(room("a"), claim=True)
    logs.append("a", entry(1))
    postgres.restart()
    logs.append("a", entry(2))
    postgres.kill()
    with pytest.raises(StoreFailed):
        logs.append("a", entry(3))
    with pytest.raises(StoreFailed):
        logs.entries("a")
    postgres.start()
    logs.append("a", entry(3))
    assert [stored.seq for stored in logs.entries("a")] == [1, 2, 3]


class Cut:
    """A cut connection. The events are set when the request has started, and when its answer was held back."""

    def __init__(self) -> None:
        self.begun = threading.Event()
        self.answered = threading.Event()


class Cutting:
    """A proxy to the database that forwards an append and cuts the connection before the answer."""

    def __init__(self, port: int) -> None:
        self._to = port
        self.cut_at: bytes | None = None
        self.cuts = 0
        # If true, no one gets through after the cut.
        self.shuts = False
        self.is_shut = False
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.port: int = self._listener.getsockname()[1]
        threading.Thread(target=self._accept, daemon=True).start()

    def _accept(self) -> None:
        with suppress(OSError):
            while True:
                line, _ = self._listener.accept()
                if self.is_shut:
                    line.close()
                    continue
                there = socket.create_connection(("127.0.0.1", self._to))
                cut = Cut()
                threading.Thread(target=self._back, args=(there, line, cut), daemon=True).start()
                threading.Thread(target=self._forth, args=(line, there, cut), daemon=True).start()

    def _forth(self, line: socket.socket, there: socket.socket, cut: Cut) -> None:
        with suppress(OSError):
            sent = b""
            while data := line.recv(65_536):
                sent += data
                # An Execute message: PostgreSQL runs what comes before it.
                if self.cut_at is not None and self.cut_at in sent and b"E\0\0\0\t\0" in sent:
                    cut.begun.set()
                    there.sendall(data)
                    # The database confirms the append, but the answer doesn't get through.
                    assert cut.answered.wait(5)
                    self.cut_at = None
                    self.cuts += 1
                    self.is_shut = self.shuts
                    line.shutdown(socket.SHUT_RDWR)
                    return
                there.sendall(data)

    def _back(self, there: socket.socket, line: socket.socket, cut: Cut) -> None:
        with suppress(OSError):
            while data := there.recv(65_536):
                if cut.begun.is_set():
                    cut.answered.set()
                    return
                line.sendall(data)
        with suppress(OSError):
            line.shutdown(socket.SHUT_RDWR)

    def close(self) -> None:
        self._listener.close()


@pytest.fixture
def way(postgres: Postgres) -> Iterator[Cutting]:
    way = Cutting(postgres.port)
    yield way
    way.close()


def test_an_append_without_an_answer_is_found_in_the_log(
    postgres: Postgres, url: str, logs: SqlLogStore, way: Cutting
) -> None:
    far = SqlLogStore(Database(url.replace(f":{postgres.port}/", f":{way.port}/")))
    far.create(room("a"), claim=True)
    far.append("a", entry(1))
    way.cut_at = b"the one that is cut off"
    far.append("a", entry(2, actor="the one that is cut off"))
    assert way.cuts == 1
    assert [stored.seq for stored in logs.entries("a")] == [1, 2]
    # If the store can't ask the database, the outcome stays unknown.
    way.cut_at, way.shuts = b"another one", True
    with pytest.raises(StoreFailed):
        far.append("a", entry(3, actor="another one"))
    assert way.cuts == 2
    way.is_shut = False
    # The append was stored. So another entry with its seq is refused, and the next one isn't.
    with pytest.raises(SeqTaken):
        far.append("a", entry(3))
    far.append("a", entry(4))
    assert [stored.actor for stored in logs.entries("a")] == ["t", "the one that is cut off", "another one", "t"]
    far.close()


def test_a_hanging_database_does_not_block_forever(url: str, logs: SqlLogStore) -> None:
    logs.create(room("a"), claim=True)
    other = Database(url, long_timeouts=True)
    with other.transaction() as connection:
        connection.exec_driver_sql("SELECT 1 FROM rooms WHERE id = 'a' FOR UPDATE")
        with pytest.raises(StoreFailed, match="timeout"):
            logs.append("a", entry(1))
    other.close()
    logs.append("a", entry(1))


STARTS = "import sys; from webapp.store.database import Database; from webapp.store.schema import ensure_tables;" \
    " database = Database(sys.argv[1]); sys.stdin.readline(); ensure_tables(database)"  # fmt: skip


def test_two_processes_can_start_together_on_an_empty_database(postgres: Postgres) -> None:
    url = postgres.create(f"test_{next(NUMBERS)}")
    starting = [
        subprocess.Popen([sys.executable, "-c", STARTS, url], stdin=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        for _ in range(2)
    ]
    for process in starting:
        assert process.stdin is not None
        process.stdin.write("now\n")
        process.stdin.flush()
    errors = [process.communicate(timeout=60)[1] for process in starting]
    assert [process.returncode for process in starting] == [0, 0], errors
    database = Database(url)
    with database.connect() as connection:
        assert connection.exec_driver_sql("SELECT version_num FROM alembic_version").scalars().all() == [REVISION]
    database.close()


@pytest.mark.parametrize(
    ("url", "expected"),
    [
        ("postgresql://user:hidden@host:port/name", "cannot be read"),
        ("postgresql://user:hidden@127.0.0.1:1,127.0.0.1:2/name", "cannot be read"),
        *(
            (f"postgresql://user:hidden@127.0.0.1:1/name?{options}", expected)
            for options, expected in [
                ("sslmod=require", "sslmod isn't supported"),
                ("sslmode=required", "sslmode must be one of"),
                ("sslmode=require&sslmode=disable", "sslmode needs exactly one value"),
                ("sslmode=require&sslrootcert=", "sslrootcert needs exactly one value"),
                ("sslmode=verify-ca", "needs sslrootcert"),
                ("sslmode=require&sslrootcert=system", "needs sslmode=verify-full"),
                ("sslmode=prefer&sslrootcert=root.crt", "wouldn't enforce sslrootcert"),
                ("sslrootcert=missing.crt", "missing.crt can't be read: No such file"),
                ("host=one,other", "several hosts"),
                ("port=5432,5433", "port must be a number"),
            ]
        ),
        ("postgresql://user:[a#hidden@127.0.0.1:1/name?sslmod=require", "sslmod isn't supported"),
        ("postgresql://user:a?hidden@127.0.0.1:1/name", "^the database cannot be reached$"),
    ],
)
def test_an_invalid_address_is_refused_without_showing_the_password(url: str, expected: str) -> None:
    with pytest.raises(StoreFailed, match=expected) as failed:
        ensure_tables(Database(url))
    assert "hidden" not in str(failed.value)


def test_the_options_of_an_address_say_where_the_database_is(postgres: Postgres) -> None:
    with closing(Database(postgres.url)) as database:
        folder = database.fetch_value(text("SHOW unix_socket_directories"))
    for place, is_local in [
        (f"127.0.0.2:1/postgres?host=127.0.0.1&port={postgres.port}", False),
        (f"/postgres?host={folder}&port={postgres.port}", True),
        (f"{quote(folder, safe='')}:{postgres.port}/postgres", True),
    ]:
        with closing(Database(f"postgresql://quorumscope@{place}")) as database:
            assert database.fetch_value(text("SELECT inet_client_addr() IS NULL")) == is_local
    with pytest.raises(StoreFailed, match="doesn't offer TLS"):
        ensure_tables(Database(postgres.url.replace("disable", "require")))


@pytest.mark.parametrize(
    ("options", "checks_name"),
    [
        ("sslrootcert=system", True),
        ("sslmode=verify-full&sslrootcert={root}", True),
        ("sslmode=require&sslrootcert={root}", False),
        ("sslrootcert={root}", False),
    ],
)
def test_a_root_certificate_is_always_enforced(options: str, checks_name: bool) -> None:
    url = make_url(f"postgresql://user@host/name?{options.format(root=quote(certifi.where()))}")
    context = connect_arguments(url)["ssl_context"]
    assert (context.verify_mode, context.check_hostname) == (ssl.CERT_REQUIRED, checks_name)
