"""The learning platform of ``open_edx.py``, and launches from it or from Moodle without a browser."""

import html
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import urljoin

import pytest
import requests

from tests.support.lti_teacher import TeacherPage
from tests.support.moodle import Moodle
from tests.support.moodle.model import Activity, Json
from tests.support.moodle.pages import Form
from tests.support.oidc_provider import rsa_key
from tools.programs import open_edx_python

IN_FRAME = {"Sec-Fetch-Dest": "iframe", "Sec-Fetch-Site": "cross-site", "Accept": "text/html"}


class Launch:
    """The form that the platform has the browser send, and the browser's cookie."""

    def __init__(self, course_page: str) -> None:
        login = html.unescape(re.findall(r'src="(.*?)"', requests.get(course_page).text)[0])
        url, _, query = login.partition("?")
        form_type = {"Content-Type": "application/x-www-form-urlencoded", "Sec-Fetch-Site": "cross-site"}
        started = requests.post(url, query, headers=form_type, allow_redirects=False)
        self.cookie = started.headers["Set-Cookie"].partition(";")[0]
        form = requests.get(started.headers["Location"]).text
        self.action = re.findall(r'action="(.*?)"', form)[0]
        self.fields = dict(re.findall(r'name="(.*?)" value="(.*?)"', form))

    def send(self) -> requests.Response:
        headers = {"Cookie": self.cookie, "Sec-Fetch-Site": "cross-site", "Accept": "text/html"}
        return _send(Form(self.action, self.fields), headers)

    def token(self) -> str:
        answer = self.send()
        assert answer.status_code == 303, answer.text
        return answer.headers["Location"].split("#student=")[1]

    def refusal(self) -> str:
        answer = self.send()
        assert 400 <= answer.status_code < 500
        return answer.text


def _send(form: Form, headers: dict[str, str]) -> requests.Response:
    """Send a launch, and follow it to its class's worker."""
    answer = requests.post(form.action, form.fields, headers=headers, allow_redirects=False)
    if answer.status_code == 307:
        return _send(Form(urljoin(form.action, answer.headers["Location"]), form.fields), headers)
    return answer


def log_in(moodle: Moodle, claims: Json, headers: dict[str, str] = IN_FRAME) -> Form:
    """Return the form of a launch, without keeping any cookie."""
    return moodle.authorize(_send(moodle.login(claims), headers).headers["Location"])


def launch(moodle: Moodle, claims: Json) -> requests.Response:
    return _send(log_in(moodle, claims), IN_FRAME)


def teacher_page(answer: requests.Response) -> TeacherPage:
    return TeacherPage(answer, lambda path, fields: requests.post(urljoin(answer.url, path), fields))


def connect(moodle: Moodle, activity: Activity, token: str) -> None:
    """Connect an activity's course to the class of a teacher's token."""
    teacher_page(launch(moodle, moodle.claims(moodle.teacher, activity))).connect(token)


def register(folder: Path, first: str, *others: str) -> dict[str, str]:
    """Save registrations next to the tool's private key, and return a server's settings for them."""
    (folder / "lti.pem").write_bytes(rsa_key("tool").as_pem(private=True))
    # The file names the key only once.
    tables = [other[other.index("[[platform]]") :] for other in others]
    (folder / "lti.toml").write_text("\n".join([first, *tables]))
    return {"QUORUMSCOPE_LTI": str(folder / "lti.toml")}


@pytest.fixture(scope="module")
def platform() -> Iterator[str]:
    script = Path(__file__).with_name("open_edx.py")
    with subprocess.Popen([open_edx_python(), "-I", script], stdout=subprocess.PIPE, text=True) as process:
        try:
            assert process.stdout
            # For a browser, this is another site than 127.0.0.1.
            yield f"http://localhost:{int(process.stdout.readline())}"
        finally:
            process.kill()
