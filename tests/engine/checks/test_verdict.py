"""The answer of a check."""

import pytest

from engine.checks import Verdict


@pytest.mark.parametrize("suffix", ["", "_initial", "_by_read", "_again"])
def test_a_suffix_only_changes_the_sentence(suffix: str) -> None:
    assert Verdict("violated", f"stale_read{suffix}").kind == "stale_read"
