"""The incidents' pages, and the runs that they play."""

import json
import re

import lxml.html
import pytest

from engine.model.units import MS
from tests.support.embedded import EmbeddedRun
from tests.support.http_client import fetch
from tests.support.incidents import WITHOUT_A_PAGE
from tests.support.scenario_transcripts import Run
from tests.support.server import UNLIMITED, Server
from webapp.incidents.catalog import INCIDENTS, RUNS, SEED

SETTINGS = UNLIMITED


def test_each_report_has_two_sentences_and_its_own_source() -> None:
    for incident in INCIDENTS.values():
        assert len(re.findall(r"[.?!]”?(?: |$)", incident.report)) == 2, incident.name
    assert len({incident.source for incident in INCIDENTS.values()}) == len(INCIDENTS)


def test_a_page_has_its_steps_its_fix_and_every_source(server: Server) -> None:
    also = {}
    for name, incident in INCIDENTS.items():
        (main,) = lxml.html.fromstring(fetch(server, f"/incidents/{name}").text).iter("main")
        assert main.xpath(".//ol/li/text()") == [step.text for step in incident.steps] != []
        assert incident.source in main.xpath(".//@href")
        assert incident.fix.text in main.get_element_by_id("fix").text_content()
        lines = main.xpath(".//*[@id='also']/li")
        also |= {line.text.removesuffix(" · "): line.find("a").get("href") for line in lines}
    assert also == {incident.title: incident.source for incident in WITHOUT_A_PAGE.values()}
    assert [fetch(server, path).status for path in ("/incidents/none", "/incidents/none/fix")] == [404, 404]


@pytest.mark.parametrize(
    "name",
    [
        pytest.param(name, marks=pytest.mark.release("course")) if place % 5 else name
        for place, name in enumerate(INCIDENTS)
    ],
)
def test_a_page_has_the_tested_runs_and_its_last_step_has_the_last_outcome(server: Server, name: str) -> None:
    boot = json.loads(lxml.html.fromstring(fetch(server, f"/incidents/{name}").text).get_element_by_id("boot").text)
    for recording, scenario in zip((boot["broken"], boot["fixed"]), RUNS[name], strict=True):
        opened, tested = EmbeddedRun({"run": recording["packed"]}), Run(scenario, SEED)
        # A packed log refuses a command that a scenario would skip.
        assert opened.all("operation") == tested.operations
        changes = [change for change in recording["changes"] if change["kind"] == "operation"]
        outcomes = {change["id"]: change["fields"]["outcome"] for change in changes}
        assert outcomes == {key: operation.outcome for key, operation in tested.operations.items()}
        assert "pending" not in outcomes.values()

    ends_us = [step.until_ms * MS for step in INCIDENTS[name].steps]
    assert boot["step_ends_us"] == sorted(set(ends_us)) == ends_us
    operations = Run(RUNS[name][0], SEED).operations.values()
    assert ends_us[-1] == max(operation.responded_us or 0 for operation in operations)
