"""Protocols that only a server with ``--protocol`` has."""

import os

from tests.support import ROOT

CHAIN = ROOT / "examples" / "chain_replication.py"
RUMOR_MILL = ROOT / "tests" / "support" / "rumor_mill.py"
BOTH = f"{CHAIN}{os.pathsep}{RUMOR_MILL}"
