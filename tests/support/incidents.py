"""The runs of all reports and their fixes, including those that make no case and only test the engine."""

from msgspec import structs

from engine.model.scenario import Scenario
from tests.support import ROOT
from webapp.course.incidents import INCIDENTS, ReportedRun, Variation, decisions_of
from webapp.lessons.experiment import read_yaml


class Remedy(Variation, frozen=True, kw_only=True):
    title: str
    text: str


class SampleReport(ReportedRun, frozen=True, kw_only=True):
    fix: Remedy


WITHOUT_A_PAGE = {
    path.stem: read_yaml(path, SampleReport)[0] for path in (ROOT / "tests/support/data/incidents").glob("*.yaml")
}


def runs_of(name: str) -> tuple[Scenario, Scenario]:
    """Return the run of a report, and that of its right fix."""
    if name in INCIDENTS:
        _cause, fix = decisions_of(name)
        return INCIDENTS[name].scenario(name), fix.start.scenario
    report = WITHOUT_A_PAGE[name]
    fixed = structs.replace(report, title=report.fix.title, report="", text=report.fix.text)
    return report.scenario(name), fixed.scenario(f"{name}-fix", report.fix)
