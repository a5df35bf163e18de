"""The engine agrees with a real Cassandra on new random stories. The output says how to play one again."""

import subprocess
import sys

import pytest

from tests.real_databases.cassandra.nodes import install
from tests.support import ROOT
from tools import programs


@pytest.mark.release("cassandra-stories")
@programs.needs_linux
def test_new_stories_for_four_minutes() -> None:
    install()
    subprocess.run([sys.executable, "-m", "tests.real_databases.cassandra", "--seconds", "240"], cwd=ROOT, check=True)
