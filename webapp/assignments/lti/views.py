"""The addresses of LTI. A site only has them if it has platforms."""

import re
import secrets
from hashlib import sha256
from pathlib import Path
from urllib.parse import urlencode

import jwt
import msgspec
from flask import Blueprint, redirect, render_template, request, url_for
from itsdangerous import BadData, URLSafeTimedSerializer
from werkzeug.wrappers import Response

from engine.model.outcomes import Refused
from webapp.assignments.answers import PlatformOffer
from webapp.assignments.lti.grades import GradeSender
from webapp.assignments.lti.launches import CLAIM, sign_in
from webapp.assignments.lti.platforms import Platforms, refused_launch
from webapp.classroom.model.commands import TITLE_MAX
from webapp.classroom.model.events import DoorSet, Launched, PlatformConnected
from webapp.classroom.registry import Classes
from webapp.classroom.views import allowed, refused
from webapp.i18n.languages import current_language
from webapp.i18n.text_validation import mark_hidden
from webapp.server.http import responses
from webapp.server.http.responses import JsonResponse
from webapp.server.http.security import address
from webapp.server.site import Site, site
from webapp.store.platform_store import PlatformStore

# How long a login can take, and how long a teacher has to confirm their course.
VALID_S = 600
# How long a frame's button opens its page again.
BUTTON_S = 86_400
FORM_MAX = 100_000
OFFER_COOKIE = "lti-course"

_TARGET = re.compile(r"\bchapter=([\w-]{12})\.(\w{1,40})\b", re.ASCII)

blueprint = Blueprint("lti", __name__)
blueprint.register_error_handler(Refused, refused)
blueprint.after_request(responses.no_store)


def set_up(site: Site, path: Path | None) -> None:
    """Add LTI to a site that has classes. Raises SettingError."""
    store = PlatformStore(site[Classes].store.database, site[Classes].wall_ms, site[Classes].rooms.lock)
    platforms = Platforms(path, store)
    platforms.index_earlier_courses()
    site.add(store)
    sender = GradeSender(site[Classes], platforms, site.settings.worker)
    site.add(platforms)
    site.add(URLSafeTimedSerializer(site.secret("lti")))
    site.ticks.append(sender.tick)
    site.tasks.append(sender.send_forever)
    site.app.register_blueprint(blueprint)


@blueprint.before_request
def _limit_forms() -> None:
    request.max_content_length = FORM_MAX


def _with_cookie(response: Response, name: str, value: object, valid_s: int = VALID_S) -> Response:
    """Set a signed cookie that the browser also sends with the platform's form."""
    signed = site()[URLSafeTimedSerializer].dumps(value, salt=name)
    path = site().settings.path or "/"
    response.set_cookie(name, signed, valid_s, path=path, secure=True, httponly=True, samesite="None")
    return response


def _cookie(name: str, valid_s: int = VALID_S) -> object:
    """Return the value of a signed cookie, or None if it's missing, forged, or too old."""
    try:
        return site()[URLSafeTimedSerializer].loads(request.cookies.get(name, ""), valid_s, salt=name)
    except BadData:
        return None


@blueprint.get("/lti/jwks")
def jwks() -> Response:
    return JsonResponse(site()[Platforms].jwks())


@blueprint.route("/lti/login", methods=["GET", "POST"])
def login() -> Response | str:
    """Send the browser to the platform for an ID token. In a frame, offer a new tab first.

    Moodle accepts its hints only once. So a second click on the same button leads to where the first one did. That
    page has kept its access token.

    Raises:
        Refused: unknown_platform or button_used.
    """
    platform = site()[Platforms].find(request.values.get("iss", ""), request.values.get("client_id"))
    hints = {name: request.values[name] for name in ("login_hint", "lti_message_hint") if name in request.values}
    is_in_frame = request.headers.get("Sec-Fetch-Dest", "document") != "document"
    if is_in_frame:
        parameters = {"iss": platform.issuer, "client_id": platform.client_id, "button": secrets.token_urlsafe(16)}
        link = f"?{urlencode(hints | parameters)}"
        return render_template("assignments/new_tab.html", words=current_language().words, modules=(), again=link)

    button_id = sha256(request.args["button"].encode()).hexdigest()[:16] if "button" in request.args else ""
    page_of_first_click = _cookie(f"lti-button-{button_id}", BUTTON_S)
    if page_of_first_click == "":
        raise Refused("button_used")
    if isinstance(page_of_first_click, str):
        return redirect(page_of_first_click, 303)

    state = secrets.token_urlsafe(16)
    if button_id:
        state += f".{button_id}"
    nonce = secrets.token_urlsafe(16)
    query = hints | {"scope": "openid", "response_type": "id_token", "response_mode": "form_post", "prompt": "none"}
    query |= {"client_id": platform.client_id, "redirect_uri": address("lti.launch"), "state": state, "nonce": nonce}
    separator = "&" if "?" in platform.auth_login_url else "?"
    url = platform.auth_login_url + separator + urlencode(query)
    return _with_cookie(redirect(url, 303), f"lti-{state}", nonce)


@blueprint.after_request
def _remember_button(response: Response) -> Response:
    """Note the page that a launch from a frame's button has led to, without its token. It's "" after a refusal."""
    is_launch = request.endpoint in ("lti.launch", "lti.enter")
    is_forwarded = response.status_code == 307
    has_readable_form = 0 < (request.content_length or 0) <= FORM_MAX and response.status_code != 413
    if not is_launch or is_forwarded or not has_readable_form:
        return response

    state = request.form.get("state", "")
    if "." in state and _cookie(f"lti-{state}"):
        button_id = state.partition(".")[2]
        page_without_token = (response.location or "").partition("#")[0]
        _with_cookie(response, f"lti-button-{button_id}", page_without_token, BUTTON_S)
    return response


def _target() -> tuple[str, str]:
    """Return the class and the chapter that the ID token names, without verifying it.

    Raises:
        Refused: bad_launch or no_chapter_in_link.
    """
    try:
        claims = jwt.decode(request.form.get("id_token", ""), options={"verify_signature": False})
    except jwt.InvalidTokenError:
        raise Refused("bad_launch") from None
    custom = claims.get(f"{CLAIM}custom")
    parameter = custom.get("chapter") if isinstance(custom, dict) else None
    link = claims.get(f"{CLAIM}target_link_uri")
    # The custom parameter comes first, so it wins.
    match = _TARGET.search(f"chapter={parameter} {link}")
    if match is None:
        raise Refused("no_chapter_in_link")
    class_id, chapter = match.groups()
    return class_id, chapter


@blueprint.post("/lti/launch")
def launch() -> Response:
    """Have the form sent again to an address with the class's ID, so that a proxy finds the class's worker."""
    return redirect(url_for("lti.enter", class_id=_target()[0]), 307)


@blueprint.post("/class/<class_id>/lti")
def enter(class_id: str) -> Response:
    """Sign in a student. A teacher gets no access this way, only the offer to connect their course.

    Raises:
        Refused: bad_launch, no_chapter_in_link, unknown_class, other_course, unknown_chapter, not_connected, removed,
            or class_full.
    """
    classes = site()[Classes]
    target_class, chapter = _target()
    nonce = _cookie(f"lti-{request.form.get('state')}")
    if target_class != class_id or nonce is None:
        raise refused_launch("cookie")
    course, claims = site()[Platforms].verify(request.form["id_token"])
    classes.preload(class_id)
    with classes.storage():
        classes.use(class_id)
        state = classes.state(class_id)
        if claims.nonce != nonce or claims.nonce in state.nonces:
            raise refused_launch("nonce")
        if state.platform and state.platform.course != course:
            raise Refused("other_course")
        state.coursework.chapter(chapter)  # Refuses an unknown one.

        launched = Launched(claims.nonce, chapter, claims.line_item)
        if claims.is_teacher:
            offer = PlatformConnected(course, mark_hidden((claims.context.title or course.context)[:TITLE_MAX]))
            if state.platform:
                classes.record(class_id, "class", [launched])
            page = redirect(url_for("assignments.teacher_page", class_id=class_id), 303)
            return _with_cookie(page, f"{OFFER_COOKIE}-{class_id}", msgspec.to_builtins(offer))
        if state.platform is None:
            raise Refused("not_connected")
        member, sign_in_events = sign_in(state, claims)
        classes.record(class_id, member, [launched, *sign_in_events])
    # If a merge is undone, this token mustn't stay with the other student.
    token = classes.tokens.issue(class_id, state, "student", state.people.users_before_merges[claims.sub])
    return redirect(f"{url_for('assignments.student_page', class_id=class_id)}#student={token}", 303)


@blueprint.route("/classes/<class_id>/lti", methods=["GET", "POST"])
def connection(class_id: str) -> JsonResponse[PlatformOffer]:
    """Return the title of the platform's course that is ``offered``. A POST connects it, and closes the door.

    That takes both a teacher's launch in this browser and the class's token, so knowing a link isn't enough.
    """
    access = allowed(class_id, "manage")
    classes = site()[Classes]
    offer = msgspec.convert(_cookie(f"{OFFER_COOKIE}-{class_id}"), PlatformConnected | None)
    if request.method == "POST":
        if offer is None:
            raise Refused("bad_launch")
        with classes.storage():
            if classes.state(class_id).platform is None:
                classes.record(class_id, access.actor, [offer, DoorSet("closed")])
    return JsonResponse(PlatformOffer(offer.title if offer else None))
