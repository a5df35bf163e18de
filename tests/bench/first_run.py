"""Measure `make run` with empty caches, until its first page: the bytes that it downloads, and its time.

A proxy on this computer counts the bytes, with those of TLS. So the registries must be reachable without another one.
"""

import argparse
import os
import select
import socket
import socketserver
import statistics
import subprocess
import tempfile
import threading
import time
from contextlib import suppress
from pathlib import Path
from urllib.request import urlopen

from tests.support import ROOT
from tests.support.deployment.checkout import copy_project, terminal


class CountingProxy(socketserver.ThreadingTCPServer):
    """Answer CONNECT, and record the size of each chunk that comes back."""

    daemon_threads = True
    request_queue_size = 100

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Tunnel)
        self.sizes: list[int] = []


class Tunnel(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        assert isinstance(self.server, CountingProxy)
        host, port = self.rfile.readline().decode().split()[1].split(":")
        while self.rfile.readline().strip():
            pass
        with suppress(OSError), socket.create_connection((host, int(port))) as registry:
            self.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n")
            peers = {registry: self.connection, self.connection: registry}
            while True:
                source = select.select(peers, [], [])[0][0]
                chunk = source.recv(1 << 20)
                if not chunk:
                    return
                if source is registry:
                    self.server.sizes.append(len(chunk))
                peers[source].sendall(chunk)


def measure(commit: str | None) -> tuple[float, float]:
    """Return the megabytes and seconds of a commit, or of this checkout."""
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as work, CountingProxy() as proxy:
        folder = Path(work, "quorumscope")
        if commit:
            subprocess.run(["git", "clone", "--quiet", "--no-checkout", ROOT, folder], check=True)
            subprocess.run(["git", "checkout", "--quiet", commit], cwd=folder, check=True)
        else:
            copy_project(folder)
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        caches = {name: str(Path(work, name)) for name in ("XDG_CACHE_HOME", "PIP_CACHE_DIR", "npm_config_cache")}
        address = f"http://127.0.0.1:{proxy.server_address[1]}"
        began = time.monotonic()
        with terminal(folder, "make", "run", https_proxy=address, **caches) as run, urlopen(run.address()) as page:
            assert b"Quorumscope" in page.read()
            figures = sum(proxy.sizes) / 1e6, time.monotonic() - began
        proxy.shutdown()
    print(*(f"    {line}" for line in run.lines), sep="\n")
    print(f"{commit or 'this checkout'}: {figures[0]:.1f} MB, {figures[1]:.1f} s", flush=True)
    return figures


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--baseline", metavar="COMMIT", help="take turns with this commit, and print the ratios")
    parser.add_argument("--runs", type=int, default=3)
    options = parser.parse_args()
    # A folder of wheels would be a cache.
    os.environ.pop("PIP_FIND_LINKS", None)
    downloads, times = [], []
    for _ in range(options.runs):
        megabytes, seconds = measure(None)
        if options.baseline:
            old_megabytes, old_seconds = measure(options.baseline)
            downloads.append(megabytes / old_megabytes)
            times.append(seconds / old_seconds)
    if options.baseline:
        print(
            f"Medians: {statistics.median(downloads):.0%} of the download, {statistics.median(times):.0%} of the time"
        )


if __name__ == "__main__":
    main()
