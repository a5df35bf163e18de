"""Run the docs' recipes, or at least check them with the tools that read them."""

import os
import re
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

import pytest
import yaml

from tests.support import ROOT
from tests.support.clients import Client
from tests.support.deployment.recipes import RECIPES, back_up_and_restore, put
from tests.support.deployment.recipes import settings as recipe_settings
from tests.support.http_client import fetch
from tests.support.server import Server
from tools.programs import program
from webapp.settings import from_environment


def test_the_server_accepts_the_settings() -> None:
    settings = from_environment(recipe_settings({}))
    assert (settings.site, settings.proxies, settings.host) == ("https://quorum.example.org", 1, "127.0.0.1")
    assert (settings.accounts, settings.sign_up, settings.class_creators) == ("password", "invited", "teachers")
    # All commands have to find the data of the unit and of the container.
    assert settings.data_dir == Path("/var/lib/quorumscope")
    assert "StateDirectory=quorumscope\n" in (RECIPES / "quorumscope.service").read_text()
    image = dict(re.findall(r"(?:^ENV|^   ) (\w+)=(\S+)", (RECIPES / "Dockerfile").read_text(), re.M))
    path, output = image.pop("PATH"), image.pop("PYTHONUNBUFFERED")
    assert (path.split(":")[0], output) == ("/opt/quorumscope/bin", "1")
    assert from_environment(image).data_dir == settings.data_dir


@pytest.mark.release("systemd")
def test_calculations_work_under_the_system_call_filter(tmp_path: Path) -> None:
    # It lists the system calls for tests.support.deployment.confined.
    program("systemd-analyze")
    server = Server(tmp_path)
    unit = str(RECIPES / "quorumscope.service")
    server.command = [sys.executable, "-m", "tests.support.deployment.confined", unit, *server.command]
    if os.geteuid() == 0:
        # The unit has its own user. As root, SQLite also changes a file's owner, which the filter forbids.
        # The other user still has to reach root's folders. A user namespace would do that, but containers have none.
        user = ("--reuid=65534", "--securebits=+no_setuid_fixup")
        access = ("--inh-caps=+dac_override", "--ambient-caps=+dac_override")
        server.command = [program("setpriv"), *user, *access, *server.command]
    with server:
        assert "Seccomp:\t2\n" in Path(f"/proc/{server.pid}/status").read_text()
        # This runs in a child process.
        answer = fetch(server, "staleness?n=3&r=1&w=1&trials=1000")
        assert answer.text.endswith('{"done":true}\n')
        assert server.complaints == ""


@pytest.mark.release("systemd")
@pytest.mark.parametrize("unit", ["quorumscope.service", "quorumscope@a.service"])
def test_systemd_accepts_the_unit_and_rates_it_as_secure(unit: str, tmp_path: Path) -> None:
    text = (RECIPES / "quorumscope.service").read_text()
    placed = tmp_path / unit
    placed.write_text(put(text, {"/opt/quorumscope/bin/quorumscope": "/bin/true"}))
    verified = subprocess.run(
        [program("systemd-analyze"), "verify", str(placed)], capture_output=True, text=True, check=False
    )
    assert (verified.returncode, verified.stderr) == (0, "")
    # The score goes from 0 to 10, and lower is better. systemd calls 2 "OK".
    weighed = subprocess.run(
        [program("systemd-analyze"), "security", "--offline=true", "--threshold=20", str(placed)],
        capture_output=True, text=True, check=False,
    )  # fmt: skip
    assert weighed.returncode == 0, weighed.stdout[-2000:]


@pytest.mark.release("systemd")
def test_systemd_accepts_the_nightly_backup(tmp_path: Path) -> None:
    for unit in RECIPES.glob("quorumscope-backup.*"):
        (tmp_path / unit.name).write_text(unit.read_text().replace("/opt/quorumscope/bin/quorumscope", "/bin/true"))
    command = [program("systemd-analyze"), "verify", *tmp_path.iterdir()]
    verified = subprocess.run(command, capture_output=True, text=True, check=False)
    assert (verified.returncode, verified.stderr) == (0, "")


def backup_of_container() -> str:
    """Return the container's script, for one night. It begins at 03:00:01 UTC, so it must sleep for a day."""
    script = yaml.safe_load((RECIPES / "compose.yaml").read_text())["services"]["backup"]["command"][-1]
    clock = "date() { echo 1799118001; }; sleep() { test $1 = 86399 && mkdir slept; }"
    return f"{clock}; {script.replace('$$', '$')}"


def backup_of_clone() -> str:
    guide = (ROOT / "docs" / "guides" / "operation.md").read_text()
    (line,) = re.findall(r"^    0 3 \* \* \* (.+)$", guide, re.M)
    return put(line, {"cd CLONE && .venv/bin/": ""})


# test_two_workers.py runs the systemd recipe's command.
@pytest.mark.release("systemd")
@pytest.mark.parametrize("script", [backup_of_container, backup_of_clone])
def test_the_nightly_backup_of_a_running_site_can_be_restored(script: Callable[[], str], tmp_path: Path) -> None:
    settings_file = tmp_path / "quorumscope.env"
    settings_file.write_text(put((RECIPES / "quorumscope.env").read_text(), {"/var/lib/quorumscope": "data"}))
    with Server(tmp_path / "data") as server, Client(server) as visitor:
        room = visitor.ask("open", {})["room"]
        assert room in back_up_and_restore(script(), settings_file, tmp_path)


def test_the_dockerfile_passes_a_linter() -> None:
    hadolint = Path(sys.executable).with_name("hadolint")
    done = subprocess.run([hadolint, "--no-color", RECIPES / "Dockerfile"], capture_output=True, text=True, check=False)
    assert (done.returncode, done.stdout) == (0, "")


def test_the_image_contains_only_existing_files() -> None:
    root = RECIPES.parents[1]
    text = (RECIPES / "Dockerfile.dockerignore").read_text()
    for name in re.findall(r"^!/(.+)$", text, re.M):
        assert (root / name).exists(), name


@pytest.mark.release("systemd")
def test_the_compose_file_is_valid() -> None:
    file = RECIPES / "compose.yaml"
    # The tool includes the official schema.
    command = [sys.executable, "-m", "check_jsonschema", "--builtin-schema", "vendor.compose-spec", str(file)]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


def test_the_compose_file_fits_the_other_recipes() -> None:
    file = RECIPES / "compose.yaml"
    compose = yaml.safe_load(file.read_text())
    site, caddy = compose["services"]["quorumscope"], compose["services"]["caddy"]
    build = site["build"]
    assert (file.parent / build["context"] / build["dockerfile"]).resolve() == RECIPES / "Dockerfile"
    for variable in caddy["environment"]:
        assert f"{{${variable}:" in (RECIPES / "Caddyfile").read_text()
    for volume in site["volumes"] + caddy["volumes"] + compose["services"]["backup"]["volumes"]:
        source = volume.split(":")[0]
        assert source in compose["volumes"] or (RECIPES / source).exists(), volume


def test_every_recipe_is_in_the_index() -> None:
    index = (RECIPES / "README.md").read_text()
    for file in RECIPES.iterdir():
        assert file.name in index or file.name in ("README.md", "Dockerfile.dockerignore", ".env"), file
