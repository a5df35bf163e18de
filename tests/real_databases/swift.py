"""OpenStack Swift's proxy writes to three replicas or to fallbacks, and needs two. The last write wins."""

import hashlib
import os
import pwd
import time
from inspect import cleandoc

from engine.model.commands import Compact, Repair, SkipTime
from tests.real_databases.cluster import TIMEOUT_S, RealCluster, Reply, call, eventually, run
from tests.real_databases.stories import KEY, Action, DeliverHints

PARTITION = hashlib.md5(f"/a/shop/{KEY}salt".encode(), usedforsecurity=False).digest()[0]
# The key's partition is on the first three devices. Only devices that have other partitions can be its fallbacks.
WRITE_RING = f"""
from swift.common.ring import RingData
file, *ports = sys.argv[1:]
devices = [
    dict(id=i, region=1, zone=i + 1, weight=1, ip="127.0.0.1", port=int(port), device="disk")
    for i, port in enumerate(ports)
]
owners = [[(i + part - {PARTITION}) % len(ports) for part in range(256)] for i in range(min(3, len(ports)))]
RingData(owners, devices, part_shift=24).save(file)
"""


class Swift(RealCluster):
    def start(self) -> None:
        (self.folder / "swift.conf").write_text("[swift-hash]\nswift_hash_path_suffix = salt\n")
        for name in (*self.nodes, "account", "container", "proxy"):
            self.add_process(name, self._command(name, "obj.server" if name in self.nodes else f"{name}.server"))
            (self.folder / name / "disk").mkdir()
            self._configure(name)
        for ring, names in {"object": self.nodes, "account": ["account"], "container": ["container"]}.items():
            ports = [str(self.processes[name].port) for name in names]
            run(*self._python(WRITE_RING), f"{self.folder / ring}.ring.gz", *ports)
        for name in self.processes:
            self._start(name)
        assert eventually(lambda: call(self.processes["proxy"].port, "PUT", "/v1/a/shop").status < 300)

    def restart(self, node: str) -> None:
        self._start(node)
        self.up.add(node)

    def request(self, method: str, value: str = "", r: int | None = None) -> Reply:
        # There's no r. A read takes the first copy that it finds, or the newest one that it can reach.
        return call(self.processes["proxy"].port, method, f"/v1/a/shop/{KEY}", value, {"X-Newest": str(r != 1)})

    def disk(self, node: str) -> str:
        reply = call(self.processes[node].port, "GET", f"/disk/{PARTITION}/a/shop/{KEY}")
        assert reply.status in (200, 404), reply
        if reply.status == 200:
            return reply.text
        return "∅" if float(reply.headers.get("X-Backend-Timestamp", 0)) else "-"

    def maintain(self, command: Action) -> None:
        match command:
            case Repair():
                self._run_once("obj.replicator", *sorted(self.up))
            case DeliverHints():
                self._run_once("obj.replicator", *self.nodes[3:])
            case SkipTime():
                # Days can't be skipped here, so the grace period shrinks instead.
                for node in self.nodes:
                    self._configure(node, grace_s=1)
                time.sleep(2)
            case Compact():
                self._run_once("obj.auditor", *sorted(self.up))
                self._run_once("obj.replicator", *sorted(self.up))
            case _:
                raise NotImplementedError(command)

    def _start(self, name: str) -> None:
        # A server listens before it has loaded its code, so wait for an answer.
        call(self.processes[name].start().port, "OPTIONS", "/")

    def _run_once(self, module: str, *nodes: str) -> None:
        for node in nodes:
            run(*self._command(node, module), "--once")

    def _command(self, name: str, module: str) -> list[str]:
        return [*self._python(f"from swift.{module} import main; main()"), f"{self.folder / name}.conf", "--verbose"]

    def _python(self, code: str) -> list[str]:
        # Otherwise, Swift reads /etc/swift, and writes to the system's log.
        setup = cleandoc(f"""
            import logging.handlers, sys, swift.common.utils
            swift.common.utils.set_swift_dir({str(self.folder)!r})
            logging.handlers.SysLogHandler.emit = lambda *_: None
        """)
        return [self.executable, "-W", "ignore", "-c", f"{setup}\n{code}"]

    def _configure(self, name: str, grace_s: int = 604_800) -> None:
        app = "object" if name in self.nodes else name
        settings = f"""
            [DEFAULT]
            bind_ip = 127.0.0.1
            bind_port = {self.processes[name].port}
            user = {pwd.getpwuid(os.geteuid()).pw_name}
            workers = 0
            swift_dir = {self.folder}
            devices = {self.folder / name}
            recon_cache_path = {self.folder / name}
            mount_check = false
            fallocate_reserve = 0
            reclaim_age = {grace_s}
            conn_timeout = {TIMEOUT_S}
            node_timeout = {TIMEOUT_S}
            [pipeline:main]
            pipeline = {app}-server
            [app:{app}-server]
            use = egg:swift#{app}
            account_autocreate = true
            # The proxy waits for all replicas, never avoids one that has failed, and reads them in a fixed order.
            post_quorum_timeout = {TIMEOUT_S}
            error_suppression_interval = 0
            sorting_method = affinity
            read_affinity = r1z1=1, r1z2=2, r1z3=3
            [object-replicator]
            sync_method = ssync
            [object-auditor]
        """
        (self.folder / f"{name}.conf").write_text(cleandoc(settings))
