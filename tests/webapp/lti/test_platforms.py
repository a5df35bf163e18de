"""What an operator learns about a platform, and a refusal in a platform's frame, against Open edX's code."""

import html
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import urlencode

import jwt
import pytest
import requests
from jwcrypto.jwk import JWK
from playwright.sync_api import Browser, expect

from engine.model.outcomes import Refused
from tests.support.lti import platform
from tests.support.server import CONSOLE, Server
from webapp.cli.doctor import check_platforms
from webapp.lti.platforms import Platforms

__all__ = ["platform"]

pytestmark = pytest.mark.release("open-edx")

REGISTRATION = """
private_key = "lti.pem"

[[platform]]
issuer = "https://edx.example"
client_id = "quorumscope"
deployment_ids = ["1"]
auth_login_url = "{0}/authorize"
auth_token_url = "{0}/token"
key_set_url = "{0}/jwks"
"""


@pytest.fixture(scope="module")
def registration(platform: str, tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("lti")
    for name in ("lti.pem", "other.pem"):
        (folder / name).write_bytes(JWK.generate(kty="RSA", size=2048).export_to_pem(True, None))
    (folder / "lti.toml").write_text(REGISTRATION.format(platform))
    return folder / "lti.toml"


@pytest.fixture(scope="module")
def tool(platform: str, registration: Path) -> Iterator[Server]:
    with Server(registration.with_name("data"), QUORUMSCOPE_LTI=str(registration)) as server:
        requests.post(f"{platform}/status", json={"site": server.address})
        yield server
    assert "Traceback" not in server.errors


def changed(registration: Path, right: str, wrong: str) -> Path:
    path = registration.with_name("changed.toml")
    path.write_text(registration.read_text().replace(right, wrong))
    return path


def course_page(platform: str, tool: Server, **click: str) -> str:
    usual = {"user": "u1", "role": "student", "course": "Databases", "link": tool.address}
    return f"{platform}/course?{urlencode(usual | click)}"


def id_token(page: str) -> str:
    login = html.unescape(re.findall(r'src="(.*?)"', requests.get(page).text)[0])
    return re.findall(r'name="id_token" value="(.*?)"', requests.get(login).text)[0]


@pytest.mark.parametrize(
    ("click", "mistake", "reason"),
    [
        ({"expired": "yes"}, ("", ""), "expired"),
        ({"forged": "yes"}, ("", ""), "signature"),
        ({"forged": "yes", "expired": "yes"}, ("", ""), "signature"),
        ({"deployment": "2"}, ("", ""), "deployment"),
        ({"course": "x" * 256}, ("", ""), "claims"),
        ({}, ('"quorumscope"', '"other"'), "registration"),
        ({}, ("edx.example", "edx.example/"), "registration"),
        ({}, ("/jwks", "/authorize?login_hint=none"), "keys"),
    ],
)
def test_the_log_says_why_a_launch_was_refused(
    platform: str,
    tool: Server,
    registration: Path,
    caplog: pytest.LogCaptureFixture,
    click: dict[str, str],
    mistake: tuple[str, str],
    reason: str,
) -> None:
    with pytest.raises(Refused, match="bad_launch"):
        Platforms(changed(registration, *mistake)).verify(id_token(course_page(platform, tool, **click)))
    assert caplog.messages == [f"refused an LTI launch: {reason}"]


def test_the_log_quotes_nothing_from_a_token(registration: Path, caplog: pytest.LogCaptureFixture) -> None:
    for token in ("Ada", jwt.encode({"iss": "Ada", "aud": "Ada"}, "k" * 32)):
        with pytest.raises(Refused, match="bad_launch"):
            Platforms(registration).verify(token)
    assert caplog.messages == ["refused an LTI launch: format", "refused an LTI launch: registration"]


def test_doctor_gets_keys_and_an_access_token(tool: Server) -> None:
    done = subprocess.run([CONSOLE, "doctor"], env=tool.environment, capture_output=True, text=True, check=False)
    assert "OK       https://edx.example (client quorumscope) sends its keys, and an access token" in done.stdout


@pytest.mark.usefixtures("tool")
@pytest.mark.parametrize(
    ("right", "wrong", "advice"),
    [
        ("/jwks", "/status", "(unexpected answer). Check key_set_url"),
        ("/jwks", "/authorize?login_hint=none", "(status 400). Check key_set_url"),
        ('key_set_url = "', 'key_set_url = "http://127.0.0.1:1" #', "(ConnectionError). Check key_set_url"),
        ("lti.pem", "other.pem", "gives no access token"),
        ("lti.pem", "missing.pem", "Can't use QUORUMSCOPE_LTI"),
    ],
)
def test_doctor_finds_a_wrong_registration(registration: Path, right: str, wrong: str, advice: str) -> None:
    (finding,) = check_platforms(changed(registration, right, wrong))
    assert finding.state == "PROBLEM"
    assert advice in finding.sentence


@pytest.mark.browser
def test_after_a_refused_launch_the_frame_says_what_to_do(platform: str, tool: Server, browser: Browser) -> None:
    """The course has no class, so the launch is refused."""
    with browser.new_context() as context:
        page = context.new_page()
        refusal = page.frame_locator("iframe").get_by_role("main")
        page.goto(course_page(platform, tool))
        expect(refusal).to_contain_text("Ask them to open this activity once")
        page.reload()
        expect(refusal).to_contain_text("Ask them to open this activity once")
