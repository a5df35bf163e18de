"""Start a login at a platform, and accept the launch that it answers with.

In a tab, a cookie ties the launch to the browser that started it, so no one can slip their own launch to someone else.
A frame may have no cookies. There, only a registered platform can show our pages, and the launch signs in nothing but
that frame (static/js/lti/frame_page.js).
"""

import secrets
from urllib.parse import urlencode

import jwt
import msgspec
from flask import g, redirect, request
from werkzeug.wrappers import Response

from webapp.i18n.languages import answer_in
from webapp.lti.launches import Launch
from webapp.lti.platforms import Platforms, refused_launch
from webapp.lti.views import pages
from webapp.lti.views.pages import blueprint
from webapp.server.http import responses, security
from webapp.server.site import site
from webapp.store.platform_store import PlatformStore


@blueprint.route("/lti/login", methods=["GET", "POST"])
def login() -> Response | str:
    """Send the browser to the platform for an ID token. Raises Refused("unknown_platform")."""
    platform = site()[Platforms].find(request.values.get("iss", ""), request.values.get("client_id"))
    hints = {name: request.values[name] for name in ("login_hint", "lti_message_hint") if name in request.values}
    nonce = secrets.token_urlsafe(16)
    state = pages.sign("state", [nonce, pages.is_in_frame()])
    query = hints | {"scope": "openid", "response_type": "id_token", "response_mode": "form_post", "prompt": "none"}
    query |= {"client_id": platform.client_id, "redirect_uri": security.address("lti.launch")}
    query |= {"state": state, "nonce": nonce}
    separator = "&" if "?" in platform.auth_login_url else "?"
    onward = platform.auth_login_url + separator + urlencode(query)
    if not pages.is_in_frame():
        return pages.with_cookie(redirect(onward, 303), f"lti-{nonce}", nonce)

    security.allow_any_frame()
    is_platforms_form = request.origin in site()[Platforms].origins(platform)
    if is_platforms_form or not request.referrer:
        return redirect(onward, 303)
    # A platform may show its courses on a host that no launch has named yet. Only the browser knows which.
    again = "?" + urlencode(hints | {"iss": platform.issuer, "client_id": platform.client_id})
    return responses.page("lti/login", {"platforms": pages.platform_urls()}, onward=onward, again=again)


def _unverified() -> Launch:
    """Return what the request's launch says. Raises Refused."""
    try:
        claims = jwt.decode(request.form.get("id_token", ""), options={"verify_signature": False})
        launch = msgspec.convert(claims, Launch)
    except jwt.InvalidTokenError:
        raise refused_launch("format") from None
    except msgspec.ValidationError:
        raise refused_launch("claims") from None
    # These only choose the words of the answer.
    g.lti_role = launch.role
    answer_in(launch.presentation.locale)
    return launch


def verified() -> Launch:
    """Return the request's launch after verifying it, but don't spend it. Raises Refused("bad_launch")."""
    claimed = _unverified()
    state = pages.read_signed("state", request.form.get("state", ""))
    if state is None:
        raise refused_launch("state")
    nonce, began_in_frame = state
    stays_in_frame = began_in_frame and pages.is_in_frame()
    if not stays_in_frame and pages.cookie(f"lti-{nonce}") != nonce:
        raise refused_launch("cookie")
    if claimed.nonce != nonce:
        raise refused_launch("nonce")

    return site()[Platforms].verify(request.form["id_token"])


def accept() -> Launch:
    """Return the request's verified launch. That works once. Raises Refused("bad_launch")."""
    launch = verified()
    # Only now, so that a stranger can't make us store anything.
    spend(launch.nonce)
    platforms = site()[Platforms]
    platforms.add_origins(platforms.find(launch.course.issuer, launch.course.client_id), launch.origins)
    pages.allow_frames(*launch.origins)
    return launch


def spend(nonce: str) -> None:
    """Raise Refused("bad_launch") if any worker has seen this nonce before."""
    if not site()[PlatformStore].spend(f"nonce {nonce}", 2 * pages.VALID_S):
        raise refused_launch("nonce")
