import pytest


@pytest.fixture
def few_samples(monkeypatch: pytest.MonkeyPatch) -> None:
    """Save the time that it takes to measure the costs."""
    monkeypatch.setattr("webapp.mycluster.assessment.SAMPLES_MAX", 4)
