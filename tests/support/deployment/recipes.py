"""The docs' configuration files, adapted to the tests' ports, paths, and names."""

import os
import subprocess
from collections.abc import Mapping
from pathlib import Path

from tests.support import ROOT
from tests.support.server import CONSOLE
from webapp.settings import SETTINGS_VARIABLE

RECIPES = ROOT / "docs" / "recipes"


def put(text: str, instead: Mapping[str, str]) -> str:
    """Replace parts of the text. Each of them must be there."""
    for original, replacement in instead.items():
        assert original in text, f"the recipe has no {original}"
        text = text.replace(original, replacement)
    return text


def settings(instead: Mapping[str, str]) -> dict[str, str]:
    """Return the variables in quorumscope.env."""
    lines = put((RECIPES / "quorumscope.env").read_text(), instead).splitlines()
    return dict(line.split("=", 1) for line in lines if line and not line.startswith("#"))


def nightly_backup() -> str:
    """Return the command of the backup's unit."""
    unit = (RECIPES / "quorumscope-backup.service").read_text()
    return unit.partition("\nExecStart=/opt/quorumscope/bin/")[2].partition("\n")[0]


def back_up_and_restore(script: str, settings_file: Path, folder: Path) -> str:
    """Run a shell script that makes a backup, and restore that into a new site. Return that site's list of rooms."""
    environment = {"PATH": f"{CONSOLE.parent}:{os.defpath}", "HOME": str(folder), SETTINGS_VARIABLE: str(settings_file)}

    def sh(command: str) -> str:
        return subprocess.check_output(["sh", "-ec", command], env=environment, cwd=folder, text=True)

    sh(script.replace("/var/backups/quorumscope", "quorumscope-backups"))
    (backup,) = (folder / "quorumscope-backups").iterdir()
    return sh(f"export DATABASE_URL= QUORUMSCOPE_DATA=trial; quorumscope restore {backup}; quorumscope rooms list")
