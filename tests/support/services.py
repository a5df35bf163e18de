"""PostgreSQL, Caddy, and nginx for the tests."""

import os
import pwd
import shutil
import signal
import socket
import ssl
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import suppress
from itertools import cycle, islice
from pathlib import Path
from random import SystemRandom
from typing import Self

import psutil

from tools.programs import program

START_WITHIN_S = STOP_WITHIN_S = 120.0

# Below the ports that the system assigns automatically, which any connection could take before a service starts.
_FIRST_PORT = 12_000
_PORTS_PER_WORKER = 500


def _own_ports() -> Iterator[int]:
    """Return ports that no other worker of this test run uses. A second run tries them in another order."""
    worker = int(os.environ.get("PYTEST_XDIST_WORKER", "gw0").removeprefix("gw"))
    first = _FIRST_PORT + worker * _PORTS_PER_WORKER
    return cycle(SystemRandom().sample(range(first, first + _PORTS_PER_WORKER), _PORTS_PER_WORKER))


_ports = _own_ports()


def free_port() -> int:
    for port in islice(_ports, _PORTS_PER_WORKER):
        with socket.socket() as probe, suppress(OSError):
            probe.bind(("127.0.0.1", port))
            return port
    raise AssertionError("all ports are in use")


def answers(port: int) -> bool:
    with socket.socket() as probe:
        probe.settimeout(1)
        return probe.connect_ex(("127.0.0.1", port)) == 0


class Service:
    """A process at ``port`` that can be stopped, killed, and restarted with the same data."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.folder.mkdir(parents=True, exist_ok=True)
        self.port = free_port()
        self._process: subprocess.Popen[bytes] | None = None

    def command(self) -> list[str]:
        raise NotImplementedError

    def is_ready(self) -> bool:
        return answers(self.port)

    # The signal for a quick, clean stop.
    STOP = signal.SIGTERM

    @property
    def log(self) -> str:
        return (self.folder / "log.txt").read_text(errors="replace")

    @property
    def pid(self) -> int:
        assert self._process is not None, "it has not been started"
        return self._process.pid

    def start(self) -> Self:
        self.launch()
        self.wait_until_ready()
        return self

    def launch(self) -> None:
        with (self.folder / "log.txt").open("ab") as log:
            # Caddy saves its configuration in the user's home.
            environment = os.environ | dict.fromkeys(("HOME", "XDG_CONFIG_HOME", "XDG_DATA_HOME"), str(self.folder))
            self._process = subprocess.Popen(
                self.command(),
                env=environment,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
                cwd="/",
            )

    def wait_until_ready(self, within_s: float = START_WITHIN_S) -> None:
        self._wait(self.is_ready, within_s)

    def _wait(self, holds: Callable[[], bool], within_s: float) -> None:
        deadline = time.monotonic() + within_s
        while not holds():
            assert self._process is not None
            if self._process.poll() is not None or time.monotonic() > deadline:
                self.kill()
                raise AssertionError(f"{type(self).__name__} did not start; it said: {self.log}")
            time.sleep(0.02)

    def stop(self) -> None:
        self._end(self.STOP)

    def kill(self) -> None:
        """Send SIGKILL to all its processes."""
        self._end(signal.SIGKILL)

    def restart(self) -> None:
        self.stop()
        self.start()

    def _end(self, how: signal.Signals) -> None:
        process, self._process = self._process, None
        if process is None:
            return
        if process.poll() is None:
            if how == signal.SIGKILL:
                # PostgreSQL's child processes have their own sessions and outlive their parent for a moment.
                children = psutil.Process(process.pid).children(recursive=True)
                os.killpg(process.pid, how)
                for child in children:
                    with suppress(psutil.NoSuchProcess):
                        child.kill()
                psutil.wait_procs(children, STOP_WITHIN_S)
            else:
                process.send_signal(how)
        try:
            process.wait(STOP_WITHIN_S)
        except subprocess.TimeoutExpired:
            os.killpg(process.pid, signal.SIGKILL)
            process.wait(STOP_WITHIN_S)
            raise AssertionError(f"{type(self).__name__} did not stop; it said: {self.log}") from None

    def __enter__(self) -> Self:
        return self.start()

    def __exit__(self, *_: object) -> None:
        self.stop()


class Postgres(Service):
    """An empty database at ``url``. PostgreSQL refuses to run as root, so it runs as user postgres then."""

    # A fast shutdown, which closes connections, as when the system restarts the service.
    STOP = signal.SIGINT

    def __init__(self, folder: Path) -> None:
        super().__init__(folder)
        # Without PostgreSQL, its user doesn't exist either.
        program("postgres")
        self._is_root = os.geteuid() == 0
        self._home = Path(tempfile.mkdtemp(prefix="quorumscope-postgres-")) if self._is_root else folder
        if self._is_root:
            user = pwd.getpwnam("postgres")
            os.chown(self._home, user.pw_uid, user.pw_gid)
        self._data = self._home / "data"
        if not self._data.exists():
            made = self._as_user(
                "initdb", "--no-sync", "--auth=trust", "--username=quorumscope", "--encoding=UTF8", "--locale=C",
                "--pgdata", str(self._data),
            )  # fmt: skip
            done = subprocess.run(made, capture_output=True, text=True, check=False, cwd="/")
            assert done.returncode == 0, done.stderr

    def _as_user(self, name: str, *arguments: str) -> list[str]:
        command = [program(name), *arguments]
        if not self._is_root:
            return command
        user = pwd.getpwnam("postgres")
        # setpriv is replaced by the program. runuser would stay in between and get our signals.
        return [program("setpriv"), f"--reuid={user.pw_uid}", f"--regid={user.pw_gid}", "--clear-groups", *command]

    def command(self) -> list[str]:
        # Without fsync, a killed process loses nothing. Only a crash of the machine would.
        return self._as_user(
            "postgres", "-D", str(self._data), "-p", str(self.port), "-c", "listen_addresses=127.0.0.1",
            "-c", f"unix_socket_directories={self._home}", "-c", "fsync=off", "-c", "max_connections=50",
        )  # fmt: skip

    def is_ready(self) -> bool:
        command = [program("pg_isready"), "-q", "-h", "127.0.0.1", "-p", str(self.port), "-U", "quorumscope"]
        return subprocess.run(command, check=False).returncode == 0

    @property
    def url(self) -> str:
        return self.database("postgres")

    def database(self, name: str) -> str:
        return f"postgresql://quorumscope@127.0.0.1:{self.port}/{name}?sslmode=disable"

    def create(self, name: str, template: str = "template1") -> str:
        """Create another database, by default an empty one, and return its URL."""
        made = [program("createdb"), "-h", "127.0.0.1", "-p", str(self.port), "-U", "quorumscope", "-T", template, name]
        subprocess.run(made, check=True, capture_output=True)
        return self.database(name)

    def __exit__(self, *_: object) -> None:
        self.stop()
        if self._is_root:
            shutil.rmtree(self._home, ignore_errors=True)


class Caddy(Service):
    """Caddy at https://localhost:``port``, with certificates from its own test authority.

    Args:
        site: The Caddyfile. It starts with global options.
    """

    def __init__(self, folder: Path, site: str, port: int, http_port: int) -> None:
        super().__init__(folder)
        self.port, self._http_port = port, http_port
        self._configure(site)

    def _configure(self, site: str) -> None:
        before, options, after = site.partition("\n{\n")
        assert options, "the Caddyfile has no global options"
        own = f"""
            admin unix/{self.folder}/admin.sock
            default_bind 127.0.0.1
            grace_period 1s
            http_port {self._http_port}
            https_port {self.port}
            local_certs
            skip_install_trust
            storage file_system {self.folder}
        """
        (self.folder / "Caddyfile").write_text(before + options + own + after)

    def command(self, verb: str = "run") -> list[str]:
        return [program("caddy"), verb, "--config", str(self.folder / "Caddyfile"), "--adapter", "caddyfile"]

    @property
    def authority(self) -> Path:
        return self.folder / "pki" / "authorities" / "local" / "root.crt"

    def is_ready(self) -> bool:
        """Return whether it accepts connections and has its certificate."""
        if not self.authority.exists():
            return False
        try:
            # Caddy may still be writing the file.
            trust = ssl.create_default_context(cafile=str(self.authority))
            with socket.create_connection(("127.0.0.1", self.port), 1) as line:
                trust.wrap_socket(line, server_hostname="localhost").close()
        except OSError:
            return False
        return True

    def reload(self, site: str) -> None:
        """Use another configuration. This closes all WebSockets."""
        self._configure(site)
        subprocess.run(self.command("reload"), check=True, capture_output=True)


class Nginx(Service):
    """nginx at https://localhost:``port``, with a self-signed certificate.

    Args:
        site: The server blocks. Their certificate is fullchain.pem and privkey.pem in ``folder``.
    """

    def __init__(self, folder: Path, site: str, port: int) -> None:
        super().__init__(folder)
        self.port, self.authority = port, folder / "fullchain.pem"
        certify = [
            program("openssl"), "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=localhost",
            "-addext", "subjectAltName=DNS:localhost", "-keyout", folder / "privkey.pem", "-out", self.authority,
        ]  # fmt: skip
        subprocess.run(certify, check=True, capture_output=True)
        # By default, these are in folders that only root can write to.
        paths = "".join(f"{use}_temp_path {use};" for use in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        (folder / "nginx.conf").write_text(f"""
            daemon off;
            master_process off;
            pid nginx.pid;
            error_log stderr;
            events {{}}
            http {{ access_log log.txt; {paths} {site} }}
        """)

    def command(self) -> list[str]:
        return [program("nginx"), "-p", str(self.folder), "-c", "nginx.conf", "-e", "stderr"]
