"""Nothing is lost if each part of a site fails many times."""

import pytest

from tests.deployment import faults


@pytest.mark.release("faults")
def test_ten_rounds() -> None:
    faults.main(["--rounds", "10"])
