"""Garage has strict quorums. A write first reads the newest version, and reads repair."""

import hashlib
import hmac
import json
import re
import secrets
import sqlite3
import time
from contextlib import closing
from typing import Any

from engine.model.commands import Configure, Repair
from tests.real_databases.cluster import TIMEOUT_S, RealCluster, Reply, call, eventually, run
from tests.real_databases.stories import KEY, Action
from tests.support.services import START_WITHIN_S

# This long after its start, a node begins anti-entropy. No setting turns that off.
ANTI_ENTROPY_AFTER_S = 20
# There's no w or r for a request, only a node's mode for both.
MODES = {(2, 2): "consistent", (2, 1): "degraded", (1, 1): "dangerous"}
ACCESS_KEY, SECRET = f"GK{secrets.token_hex(12)}", secrets.token_hex(32)


class Garage(RealCluster):
    def start(self) -> None:
        self._admin_ports = {node: self.reserve_port() for node in self.nodes}
        self._rpc_ports = {node: self.reserve_port() for node in self.nodes}
        for node in self.nodes:
            self.add_process(node, self._command(node, "server"))
            self._configure(node, MODES[2, 2])
            self.processes[node].start()
        self._addresses = {node: run(*self._command(node, "node", "id", "--quiet")).strip() for node in self.nodes}
        self._connect()
        for node, address in self._addresses.items():
            run(*self._command("n1", "layout", "assign", "--zone", node, "--capacity", "1G", address[:16]))
        run(*self._command("n1", "layout", "apply", "--version", "1"))
        assert eventually(lambda: all(self._admin(node, "GetClusterLayoutHistory")["minAck"] for node in self.nodes))
        run(*self._command("n1", "key", "import", "--yes", ACCESS_KEY, SECRET))
        run(*self._command("n1", "bucket", "create", "shop"))
        run(*self._command("n1", "bucket", "allow", "--read", "--write", "shop", "--key", ACCESS_KEY))
        assert eventually(lambda: all(self._s3(node, "HEAD", "/shop").status == 200 for node in self.nodes))
        # A new layout starts anti-entropy, too. A restart ends it.
        for node in self.nodes:
            super().crash(node)
        self._started = time.monotonic()
        for node in self.nodes:
            self.restart(node)

    def may_have_repaired_itself(self) -> bool:
        return time.monotonic() - self._started > ANTI_ENTROPY_AFTER_S

    def crash(self, node: str) -> None:
        super().crash(node)
        self._connect()

    def restart(self, node: str) -> None:
        super().restart(node)
        self._connect()

    def request(self, method: str, value: str = "", r: int | None = None) -> Reply:
        coordinator = min(self.up)
        if r == 1:
            self._change_mode(coordinator, MODES[2, 1])
        # The brackets make the value easy to find on the disk.
        reply = self._s3(coordinator, method, f"/shop/{KEY}", value and f"<<{value}>>")
        return reply._replace(text=reply.text.strip("<>"))

    def disk(self, node: str) -> str:
        with closing(sqlite3.connect(f"file:{self.folder / node}/meta/db.sqlite?mode=ro", uri=True)) as database:
            row = database.execute("SELECT v FROM tree_object_COLON_table").fetchone()
        if row is None:
            return "-"
        return "∅" if b"DeleteMarker" in row[0] else re.findall(rb"<<(\w+)>>", row[0])[-1].decode()

    def maintain(self, command: Action) -> None:
        match command:
            case Repair():
                run(*self._command(min(self.up), "repair", "--all-nodes", "--yes", "tables"))
                eventually(lambda: len(set(self.disks())) == 1)
            case Configure(w=int(w), r=int(r)):
                self._change_mode(min(self.up), MODES[w, r])
            case _:
                raise NotImplementedError(command)

    def _change_mode(self, node: str, mode: str) -> None:
        self._configure(node, mode)
        self.crash(node)
        self.restart(node)

    def _command(self, node: str, *arguments: str) -> list[str]:
        return [self.executable, "--config", f"{self.folder / node}.toml", *arguments]

    def _configure(self, node: str, mode: str) -> None:
        (self.folder / f"{node}.toml").write_text(f"""
            metadata_dir = "{self.folder / node}/meta"
            data_dir = "{self.folder / node}/data"
            db_engine = "sqlite"
            replication_factor = 3
            consistency_mode = "{mode}"
            rpc_bind_addr = "127.0.0.1:{self._rpc_ports[node]}"
            rpc_public_addr = "127.0.0.1:{self._rpc_ports[node]}"
            rpc_secret = "{SECRET}"
            rpc_timeout_msec = {TIMEOUT_S * 1000}
            s3_api = {{ api_bind_addr = "127.0.0.1:{self.processes[node].port}", s3_region = "garage" }}
            admin = {{ api_bind_addr = "127.0.0.1:{self._admin_ports[node]}", admin_token = "{SECRET}" }}
        """)

    def _connect(self) -> None:
        """Connect the nodes that are up. On its own, a node waits 30 s before it tries a lost peer again."""

        def is_connected(node: str) -> bool:
            # A node only notices a dead connection when it uses it a second time, so don't wait for the first.
            try:
                peers = tuple(self._admin(node, "GetNodeInfo?node=*", within_s=0.5)["success"])
            except OSError:
                return False
            missing = [self._addresses[peer] for peer in self.up if not self._addresses[peer].startswith(peers)]
            if missing:
                self._admin(node, "ConnectClusterNodes", json.dumps(missing))
            return not missing

        assert eventually(lambda: all(map(is_connected, self.up)))

    def _admin(self, node: str, endpoint: str, body: str = "", within_s: float = START_WITHIN_S) -> Any:
        method, login = "POST" if body else "GET", {"Authorization": f"Bearer {SECRET}"}
        return json.loads(call(self._admin_ports[node], method, f"/v2/{endpoint}", body, login, within_s).text)

    def _s3(self, node: str, method: str, path: str, body: str = "") -> Reply:
        """Send a request with AWS Signature Version 4."""
        now = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
        headers = {"host": "127.0.0.1", "x-amz-content-sha256": _sha256(body), "x-amz-date": now}
        names, scope = ";".join(headers), f"{now[:8]}/garage/s3/aws4_request"
        canonical = "\n".join([method, path, "", *map(":".join, headers.items()), "", names, _sha256(body)])
        signature = f"AWS4{SECRET}".encode()
        for part in (*scope.split("/"), f"AWS4-HMAC-SHA256\n{now}\n{scope}\n{_sha256(canonical)}"):
            signature = hmac.digest(signature, part.encode(), "sha256")
        login = f"AWS4-HMAC-SHA256 Credential={ACCESS_KEY}/{scope},SignedHeaders={names},Signature={signature.hex()}"
        return call(self.processes[node].port, method, path, body, headers | {"Authorization": login})


def _sha256(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()
