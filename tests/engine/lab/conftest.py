import pytest


@pytest.fixture
def few_runs(monkeypatch: pytest.MonkeyPatch) -> None:
    """Let a check pass after a few random runs, however small its budget is."""
    monkeypatch.setattr("engine.lab.search.examine.RUNS_MIN", 3)
