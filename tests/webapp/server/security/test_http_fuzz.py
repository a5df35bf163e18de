"""Send random HTTP requests based on the OpenAPI document, and compare the answers with it."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from hypothesis import HealthCheck, Phase, given, settings

from tests.support.assignments import CHAPTER, QUESTION, Assigned
from tests.support.clients import Client
from tests.support.openapi import ENDPOINTS, Endpoint, document
from tests.support.server import Server
from webapp.app import create_app
from webapp.settings import ServerSettings

EXAMPLES = 3


@pytest.fixture
def known(server: Server) -> Iterator[dict[str, str]]:
    """IDs that exist, so that some requests find something, and the tokens of a teacher and a student."""
    own_class = Assigned(server, [{"kind": "question", "name": "newest_reply"}]).known
    own_class.go_live()
    with Client(server) as client:
        ids = {
            "member": "m1",
            "room": client.open(),
            "class_id": own_class.id,
            "code": own_class.code,
            "name": "five-masters",
        }
        tokens = {"teacher": own_class.token, "student": own_class.join("Anna")}
        yield ids | tokens | {"chapter": CHAPTER, "chapter_id": CHAPTER, "key": QUESTION, "lecture": "1", "number": "1"}


@pytest.mark.slow
@pytest.mark.hypothesis
@pytest.mark.parametrize("endpoint", ENDPOINTS, ids=lambda endpoint: f"{endpoint.method} {endpoint.path}")
def test_every_response_matches_the_openapi_document(endpoint: Endpoint, server: Server, known: dict[str, str]) -> None:
    # Importing it takes seconds, and each process that runs tests would wait for it.
    import schemathesis
    from schemathesis.specs.openapi import checks

    expected = [
        schemathesis.checks.not_a_server_error,
        checks.status_code_conformance,
        checks.content_type_conformance,
        checks.response_schema_conformance,
        checks.ensure_resource_availability,
    ]
    path = endpoint.path.replace("<", "{").replace(">", "}")

    def send(case: schemathesis.Case, **headers: str) -> None:
        response = case.call(base_url=server.address.rstrip("/"), headers=headers)
        # An overloaded server may say so.
        if response.status_code != 503:
            case.validate_response(response, checks=expected)

    @settings(
        max_examples=EXAMPLES,
        phases=[Phase.explicit, Phase.generate],
        deadline=None,
        database=None,
        suppress_health_check=list(HealthCheck),
    )
    @given(schemathesis.openapi.from_dict(document())[path][endpoint.method].as_strategy())
    def check(case: schemathesis.Case) -> None:
        send(case)
        there = {name: known[name] for name in case.path_parameters or {}}
        if there and case.method != "DELETE":
            case.path_parameters.update(there)
            send(case)
            for role in ("student", "teacher") if endpoint.with_key else ():
                send(case, Authorization=f"Bearer {known[role]}")

    check()


def test_the_document_has_every_endpoint_that_is_not_a_page(tmp_path: Path) -> None:
    app, _ = create_app(ServerSettings(data_dir=tmp_path), "threading")
    described = {(endpoint.method.upper(), endpoint.path) for endpoint in ENDPOINTS}
    there = {(method, rule.rule) for rule in app.url_map.iter_rules() for method in rule.methods or ()}
    assert described <= there
    rules = [rule for rule in app.url_map.iter_rules() if "account" not in rule.rule]
    assert {
        (method, rule.rule) for rule in rules for method in (rule.methods or set()) & {"POST", "DELETE"}
    } <= described
