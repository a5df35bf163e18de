"""Follow the docs from a clean machine to a running class, with a certificate from a test authority."""

import json
import re
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path

import pytest
import yaml

from tests.support.deployment.machine import NSPAWN, Image, Machine, debian, run, variables
from tests.support.deployment.recipes import RECIPES, put
from tests.support.server import until
from tests.support.services import START_WITHIN_S, STOP_WITHIN_S
from tools.programs import GROUPS, needs_root, program

pytestmark = [pytest.mark.release("systemd"), needs_root]

DOMAIN = "quorum.school.org"
AUTHORITY = "/var/authority/pki/authorities/local/root.crt"
ACME = """
{
    admin off
    http_port 9080
    https_port 9443
    skip_install_trust
    storage file_system /var/authority
}
https://localhost:9443 {
    tls internal
    acme_server
}
"""


@pytest.fixture(scope="module")
def machine(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Machine]:
    for name in GROUPS["containers"]:
        program(name)
    root = tmp_path_factory.mktemp("machine") / "root"
    debian(root, "bookworm", "dbus", "systemd-sysv")
    run("git", "clone", "--quiet", RECIPES.parents[1], root / "srv" / "quorumscope")
    (root / "etc" / "hosts").write_text(f"127.0.0.1 localhost {DOMAIN} quorumscope\n")
    with Machine(root) as machine:
        yield machine


def follow(machine: Machine, title: str) -> None:
    """Run the commands in the first code block of a section, and print how long each takes."""
    text = (RECIPES / "README.md").read_text().partition(f"## {title}\n")[2]
    block = re.search(r"(?:^    .+\n)+", text, re.M)
    assert block
    for command in block[0].splitlines():
        if "docker" in command:
            continue
        if "restart caddy" in command:
            certify(machine, "/etc/caddy/Caddyfile")
        began = time.monotonic()
        machine.sh(f"cd /srv/quorumscope/docs/recipes; {command.strip()}")
        print(f"{time.monotonic() - began:5.1f} s {command}", flush=True)


def certify(machine: Machine, caddyfile: str) -> None:
    """Start a test authority, and let Caddy get its certificates there. The rest is as for a public authority."""
    (machine.root / "etc" / "authority").write_text(ACME)
    run_caddy = "systemd-run --unit=authority caddy run --adapter caddyfile --config /etc/authority"
    machine.sh(f"systemctl is-active authority || {run_caddy}")
    machine.sh(f"until test -s {AUTHORITY}; do sleep 0.1; done; chmod -R a+rX /var/authority")
    file = machine.root / caddyfile.lstrip("/")
    own = f"\n{{\nacme_ca https://localhost:9443/acme/local/directory\nacme_ca_root {AUTHORITY}\n"
    file.write_text(put(file.read_text(), {"\n{\n": own}))


def arrive(machine: Machine, invite: Callable[[], str]) -> str:
    """Start a class as soon as the site has its certificate. Return a room."""
    deadline = time.monotonic() + START_WITHIN_S
    while True:
        try:
            command = (
                sys.executable,
                "-m",
                "tests.support.deployment.arrival",
                f"https://{DOMAIN}/",
                f"{machine.root}{AUTHORITY}",
                # A warning of systemd-nspawn may follow the link.
                invite().split()[0],
            )
            return machine.visitor(*command).strip()
        except AssertionError as error:
            if time.monotonic() > deadline:
                raise AssertionError(machine.sh("journalctl --no-pager | tail -n 50")) from error
            time.sleep(0.5)


def test_the_service_runs_a_class(machine: Machine) -> None:
    follow(machine, "A systemd service")
    invite = partial(machine.sh, "quorumscope accounts invite")
    room = arrive(machine, invite)
    assert room in machine.sh("quorumscope rooms list")
    # systemd really restricts the server.
    status = machine.sh("cat /proc/$(systemctl show --property=MainPID --value quorumscope)/status")
    assert "Seccomp:\t2\n" in status
    assert "CapBnd:\t0000000000000000\n" in status
    assert room not in machine.sh("journalctl --no-pager")
    # The watchdog replaces a server that hangs.
    machine.sh("systemctl kill --signal=STOP --kill-whom=main quorumscope")
    until(lambda: machine.sh("systemctl show --property=NRestarts --value quorumscope") == "1\n")
    # The nightly backup runs, and the guide's steps restore it.
    assert "quorumscope-backup.timer" in machine.sh("systemctl list-timers")
    machine.sh("systemctl start quorumscope-backup")
    later_room = arrive(machine, invite)
    guide = (RECIPES.parent / "guides" / "operation.md").read_text()
    steps = guide.partition("With systemd:\n\n")[2].partition("\n\n")[0]
    machine.sh(put(steps, {"FILE": "/var/backups/quorumscope/*.gz"}))
    rooms = machine.sh("quorumscope rooms list")
    assert (room in rooms, later_room in rooms) == (True, False)
    arrive(machine, invite)
    machine.sh("systemctl stop quorumscope caddy")


def test_the_container_runs_a_class(machine: Machine, tmp_path: Path) -> None:
    follow(machine, "A container")
    # This stands in for the proxy's image.
    machine.sh("apt update && apt install caddy && systemctl stop caddy")
    recipes = machine.root / "srv" / "quorumscope" / "docs" / "recipes"
    given = dict(re.findall(r"^(\w+)=(.+)$", (recipes / ".env").read_text(), re.M))
    compose = yaml.safe_load((recipes / "compose.yaml").read_text())["services"]
    image = build(recipes, tmp_path)

    site = compose["quorumscope"]
    assert (site["read_only"], site["cap_drop"], site["tmpfs"]) == (True, ["ALL"], ["/tmp"])
    data = tmp_path / "data"
    run("cp", "--archive", image.root / "var" / "lib" / "quorumscope", data)
    container = [
        *NSPAWN, "--as-pid2", f"--directory={image.root}", "--read-only", "--tmpfs=/tmp", "--drop-capability=all",
        "--no-new-privileges=yes", f"--network-namespace-path=/proc/{machine.pid}/ns/net", "--user=quorumscope",
        f"--bind={data}:{image.settings['VOLUME']}", *variables(image.environment | given),
    ]  # fmt: skip
    starts, serve = (json.loads(image.settings[name]) for name in ("ENTRYPOINT", "CMD"))
    is_healthy = json.loads(image.settings["HEALTHCHECK"].partition(" CMD ")[2])
    log = tmp_path / "log.txt"
    with log.open("wb") as output:
        server = subprocess.Popen([*container, *starts, *serve], stdin=subprocess.DEVNULL, stdout=output, stderr=output)
    try:
        certify(machine, "/srv/quorumscope/docs/recipes/Caddyfile")
        # Fill in ${QUORUMSCOPE_SITE:-...}.
        proxy = {
            name: re.sub(r"\$\{(\w+).*\}", lambda found: given[found[1]], text)
            for name, text in compose["caddy"]["environment"].items()
        }
        run_caddy = "caddy run --adapter caddyfile --config /srv/quorumscope/docs/recipes/Caddyfile"
        machine.sh(f"systemd-run --setenv=HOME=/root {' '.join(variables(proxy))} {run_caddy}")
        room = arrive(machine, lambda: run(*container, "--machine=invite", *starts, "accounts", "invite"))
        run(*container, "--machine=health", *is_healthy)
        assert room not in log.read_text()
    finally:
        server.terminate()
        server.wait(STOP_WITHIN_S)


def build(recipes: Path, work: Path) -> Image:
    """Build the image from the files that the ignore file leaves."""
    dockerfile = (recipes / "Dockerfile").read_text()
    base, source = work / "base", work / "source"
    debian(base, "trixie")
    version = run("chroot", base, "python", "--version").split()[1].rpartition(".")[0]
    assert set(re.findall(r"^FROM (\S+)", dockerfile, re.M)) == {f"python:{version}-slim", "base"}
    source.mkdir()
    for name in re.findall(r"^!/(.+)$", (recipes / "Dockerfile.dockerignore").read_text(), re.M):
        run("cp", "--archive", recipes.parents[1] / name, source)
    began = time.monotonic()
    image = Image(dockerfile, base, source, work)
    print(f"{time.monotonic() - began:5.1f} s to build the image", flush=True)
    return image
