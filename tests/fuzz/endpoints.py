"""Send random HTTP requests based on the OpenAPI document, and compare the answers with it."""

import random
import tempfile
from pathlib import Path

import hypothesis
import schemathesis
from hypothesis import HealthCheck, Phase, given, settings
from schemathesis.core.failures import FailureGroup
from schemathesis.specs.openapi import checks

from tests.support.known_ids import known_ids
from tests.support.openapi import ENDPOINTS, Endpoint, document
from tests.support.server import UNLIMITED, Server

ENDPOINTS_PER_CASE = 6
EXAMPLES = 8
CHECKS = [
    schemathesis.checks.not_a_server_error,
    checks.status_code_conformance,
    checks.content_type_conformance,
    checks.response_schema_conformance,
    checks.ensure_resource_availability,
]


def check(endpoint: Endpoint, server: Server, seed: int) -> None:
    """Raises FailureGroup."""
    path = endpoint.path.replace("<", "{").replace(">", "}")

    def send(case: schemathesis.Case, **headers: str) -> None:
        response = case.call(base_url=server.address.rstrip("/"), headers=headers)
        # An overloaded server may say so.
        if response.status_code != 503:
            case.validate_response(response, checks=CHECKS)

    @hypothesis.seed(seed)
    @settings(
        max_examples=EXAMPLES,
        phases=[Phase.generate],
        deadline=None,
        database=None,
        suppress_health_check=list(HealthCheck),
    )
    @given(schemathesis.openapi.from_dict(document())[path][endpoint.method].as_strategy())
    def send_examples(case: schemathesis.Case) -> None:
        send(case)
        there = {name: known[name] for name in case.path_parameters or {}}
        if there and case.method != "DELETE":
            case.path_parameters.update(there)
            send(case)
            for role in ("student", "teacher") if endpoint.with_key else ():
                send(case, Authorization=f"Bearer {known[role]}")

    with known_ids(server) as known:
        send_examples()


def endpoints(seed: int) -> list[str]:
    problems = []
    with tempfile.TemporaryDirectory() as folder, Server(Path(folder), **UNLIMITED) as server:
        for endpoint in random.Random(seed).sample(ENDPOINTS, ENDPOINTS_PER_CASE):
            try:
                check(endpoint, server, seed)
            except FailureGroup as failures:
                problems.append(f"{endpoint.method.upper()} {endpoint.path} doesn't match the document.\n{failures}")
    return problems
