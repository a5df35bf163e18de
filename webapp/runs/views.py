"""What a server offers about runs that have no room."""

from typing import Any

from engine.model.scenario import Scenario
from webapp.i18n.languages import current_language
from webapp.runs.endpoints import endpoints
from webapp.server.feature import Feature

feature = Feature("runs", endpoints)


def scenario_summary(scenario: Scenario) -> dict[str, Any]:
    """Return a scenario in the language of the page."""
    summary = {"name": scenario.name, "ends_us": scenario.ends_us}
    for field, text in (("title", scenario.title), ("claim", scenario.claim), ("text", scenario.text)):
        summary[field] = text and current_language().text(f"scenario.{scenario.name}.{field}", text)
    return summary
