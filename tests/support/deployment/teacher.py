"""The first teacher of a public site."""

import re
import secrets
from typing import Any

import requests

from tests.support.accounts import PASSWORD


def sign_up(invitation_link: str, **options: Any) -> str:
    """Create an account with what ``quorumscope accounts invite`` has printed. Return its header Cookie."""
    address, _, invitation = invitation_link.strip().partition("#")
    form = requests.get(address, **options)
    [form_token] = re.findall(r'name="form_token" value="([^"]+)"', form.text)
    fields = {"form_token": form_token, "invitation": invitation, "name": secrets.token_hex(4), "password": PASSWORD}
    answer = requests.post(address, data=fields, cookies=form.cookies.get_dict(), allow_redirects=False, **options)
    assert answer.status_code == 303, answer.text
    return answer.headers["Set-Cookie"].partition(";")[0]
