"""A clean Debian machine for the recipes, in a container of systemd-nspawn. Needs root, and access to the internet."""

import re
import shutil
import signal
import subprocess
import time
from collections.abc import Mapping
from pathlib import Path

from tests.support import ROOT
from tests.support.services import START_WITHIN_S, STOP_WITHIN_S
from tools.programs import linux_python, program

# How this machine reaches the package registries. A new machine has to do the same.
NETWORK_FILES = (
    "etc/resolv.conf", "etc/pip.conf", "root/.npmrc", "etc/ssl/certs/ca-certificates.crt",
)  # fmt: skip
PYTHON_HOME = Path("/opt/python")
NSPAWN = ["systemd-nspawn", "--quiet", "--register=no", "--console=pipe"]
if not Path("/run/systemd/system").exists():
    # Without systemd, no one can create a unit for the container.
    NSPAWN.append("--keep-unit")
ENVIRONMENT = {
    "PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
    "HOME": "/root",
    "DEBIAN_FRONTEND": "noninteractive",
    "NODE_EXTRA_CA_CERTS": "/etc/ssl/certs/ca-certificates.crt",
}


def debian(root: Path, suite: str, *packages: str) -> None:
    """Install a minimal Debian into the folder. Its own Python is too old, so add a newer one."""
    included = ",".join(("ca-certificates", *packages))
    run("mmdebstrap", "--quiet", "--variant=minbase", f"--include={included}", suite, str(root))
    for name in NETWORK_FILES:
        if Path("/", name).exists():
            shutil.copy(Path("/", name), root / name)
    (root / "etc/apt/apt.conf.d/yes").write_text('APT::Get::Assume-Yes "true";\n')

    linux_python((ROOT / ".python-version").read_text().strip(), root, PYTHON_HOME)
    for name in ("python", "python3"):
        (root / "usr/local/bin" / name).symlink_to(PYTHON_HOME / "bin" / name)
    shutil.copy(root / "etc/ssl/certs/ca-certificates.crt", root / PYTHON_HOME.relative_to("/") / "ssl/cacert.pem")


def run(*command: str | Path) -> str:
    """Run a command and return its output. It must succeed."""
    done = subprocess.run(
        command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False
    )
    assert done.returncode == 0, f"{' '.join(map(str, command))}\n{done.stdout[-5000:]}"
    return done.stdout


def variables(given: Mapping[str, str]) -> list[str]:
    return [f"--setenv={name}={value}" for name, value in given.items()]


class Machine:
    """A booted machine. Its services have their own network, and ``sh`` uses ours for downloads."""

    def __init__(self, root: Path) -> None:
        self.root = root

    def __enter__(self) -> Machine:
        with (self.root.parent / "boot.log").open("wb") as log:
            boots = [*NSPAWN, "--boot", "--private-network", f"--directory={self.root}"]
            self._process = subprocess.Popen(boots, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        deadline = time.monotonic() + START_WITHIN_S
        while not self._is_up():
            assert time.monotonic() < deadline, (self.root.parent / "boot.log").read_text()
            time.sleep(0.1)
        return self

    def __exit__(self, *_: object) -> None:
        self._process.send_signal(signal.SIGTERM)
        self._process.wait(STOP_WITHIN_S)

    def _is_up(self) -> bool:
        children = Path(f"/proc/{self._process.pid}/task/{self._process.pid}/children").read_text().split()
        if not children:
            return False
        self.pid = children[0]
        result = self.inside("systemctl", "is-system-running")
        return subprocess.run(result, capture_output=True, text=True, check=False).stdout in ("running\n", "degraded\n")

    def inside(self, *command: str) -> list[str]:
        return [
            program("nsenter"), f"--target={self.pid}", "--mount", "--uts", "--ipc", "--pid",
            "env", "--ignore-environment", *(f"{name}={value}" for name, value in ENVIRONMENT.items()), *command,
        ]  # fmt: skip

    def sh(self, command: str) -> str:
        return run(*self.inside("sh", "-ec", command))

    def visitor(self, *command: str) -> str:
        """Run a command of ours in the machine's network, with its names of hosts."""
        hosts = f'mount --bind {self.root}/etc/hosts /etc/hosts; exec "$@"'
        return run("nsenter", f"--target={self.pid}", "--net", "unshare", "--mount", "sh", "-ec", hosts, "-", *command)


class Image:
    """An image, built from a Dockerfile without a container engine.

    Args:
        base: A folder with the system that all stages start from.
        source: The build's context. It has nothing that the ignore file excludes.
    """

    def __init__(self, dockerfile: str, base: Path, source: Path, work: Path) -> None:
        stages: dict[str, Path] = {}
        self.settings: dict[str, str] = {}
        for step, text in re.findall(r"^([A-Z]+) ((?:.*\\\n)*.*)", dockerfile, re.M):
            value = text.replace("\\\n", "")
            words = value.split()
            if step == "FROM":
                self.root, folder, self.environment = work / f"stage-{len(stages)}", "/", dict(ENVIRONMENT)
                stages[words[-1]] = self.root
                run("cp", "--archive", base, self.root)
            elif step == "WORKDIR":
                folder = value
                (self.root / folder.lstrip("/")).mkdir(parents=True)
            elif step == "COPY":
                origin = stages[words.pop(0).removeprefix("--from=")] if value.startswith("--from=") else source
                *names, target = words
                place = (
                    self.root / folder.lstrip("/") / target.lstrip("/") if target[0] != "/" else self.root / target[1:]
                )
                for name in names:
                    place.parent.mkdir(parents=True, exist_ok=True)
                    run("cp", "--archive", "--no-target-directory", origin / name.lstrip("/"), place)
            elif step == "RUN":
                given = variables(self.environment)
                run(*NSPAWN, "--as-pid2", f"--directory={self.root}", f"--chdir={folder}", *given, "sh", "-ec", value)
            elif step == "ENV":
                for pair in words:
                    name, _, content = pair.partition("=")
                    self.environment[name] = content.replace("$PATH", self.environment["PATH"])
            else:
                self.settings[step] = value
