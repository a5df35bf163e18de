"""The audit distinguishes vulnerable, safe, and unchecked packages."""

import json

import pytest

from tests.deployment.audit import Audit, installed, locked, print_report, read_npm, read_pip

PACKAGES = ["flask==3.1.3", "jinja2==3.1.6", "ruamel-yaml==0.19.1"]
WELL = {"name": "jinja2", "version": "3.1.6", "vulns": []}
BAD = {"name": "Flask", "version": "3.1.3", "vulns": [{"id": "PYSEC-1", "fix_versions": ["3.1.4"]}]}
NOT_THERE = {"name": "ruamel.yaml", "skip_reason": "Dependency not found on PyPI and could not be audited: ruamel.yaml"}

HOLE = {"title": "A hole", "url": "https://example.org/GHSA-1", "severity": "high"}


def pip(*dependencies: dict) -> Audit:
    return read_pip(PACKAGES, json.dumps({"dependencies": dependencies, "fixes": []}), "")


def npm(**concerned: dict) -> Audit:
    return read_npm(["a@1.0.0", "b@2.0.0"], json.dumps({"auditReportVersion": 2, "vulnerabilities": concerned}), "")


def test_our_dependencies_are_found() -> None:
    names = {package.partition("==")[0] for package in installed()}
    assert {"flask", "werkzeug", "markupsafe", "gevent", "pytest", "greenlet"} <= names
    assert "quorumscope" not in names
    assert {one.rpartition("@")[0] for one in locked()} >= {"lit-html", "socket.io-client", "engine.io-client"}


def test_without_vulnerabilities_the_audit_passes(capsys: pytest.CaptureFixture[str]) -> None:
    assert print_report([pip(WELL, BAD | {"vulns": []}, {"name": "ruamel.yaml", "vulns": []}), npm()]) == 0
    out = capsys.readouterr().out
    assert "3 of 3 Python packages looked up, 0 known holes" in out
    assert "2 of 2 JavaScript packages looked up, 0 known holes" in out
    assert "NOT AUDITED" not in out


def test_a_known_vulnerability_is_reported(capsys: pytest.CaptureFixture[str]) -> None:
    assert print_report([pip(WELL, BAD, NOT_THERE), npm()]) == 1
    lines = capsys.readouterr().out.splitlines()
    assert "  flask==3.1.3: PYSEC-1 (mended in 3.1.4)" in lines
    assert lines[0] == "2 of 3 Python packages looked up, 1 known holes"
    assert lines[-1].startswith("NOT AUDITED: 1 Python packages (ruamel-yaml==0.19.1): Dependency not found on PyPI")
    through = {"via": ["b"], "severity": "high"}
    assert print_report([pip(WELL, BAD | {"vulns": []}), npm(a=through, b={"via": [HOLE], "severity": "high"})]) == 1
    assert "  b: https://example.org/GHSA-1 (high)" in capsys.readouterr().out
    assert npm(a=through).holes == ["a: high"]


@pytest.mark.parametrize(
    ("out", "stderr", "reason"),
    [
        ("", "ConnectionError: no route", "ConnectionError: no route"),
        ("", "", "nothing was answered"),
        ("<html>", "", "nothing was answered"),
        ("[]", "", "nothing was answered"),
        ('{"message": "405 Method Not Allowed - POST https://registry"}', "npm error", "405 Method Not Allowed"),
    ],
)
def test_packages_that_could_not_be_checked_are_reported(
    out: str, stderr: str, reason: str, capsys: pytest.CaptureFixture[str]
) -> None:
    assert (
        print_report(
            [pip(WELL, BAD | {"vulns": []}, {"name": "ruamel.yaml", "vulns": []}), read_npm(["a@1"], out, stderr)]
        )
        == 0
    )
    assert capsys.readouterr().out.splitlines()[-1] == f"NOT AUDITED: 1 JavaScript packages (all): {reason}"
    nothing = read_pip(PACKAGES, "" if out.startswith("{") else out, stderr)
    assert list(nothing.left) == PACKAGES
