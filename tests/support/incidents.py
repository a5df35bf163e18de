"""The runs of all incidents, including those that have no page and only test the engine."""

from tests.support import ROOT
from webapp.incidents import catalog
from webapp.lessons.experiment import read_yaml

WITHOUT_A_PAGE = {
    path.stem: read_yaml(path, catalog.Incident)[0] for path in (ROOT / "tests/support/data/incidents").glob("*.yaml")
}
RUNS = catalog.RUNS | {name: incident.runs(name) for name, incident in WITHOUT_A_PAGE.items()}
