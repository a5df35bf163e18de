"""What all addresses of LTI share: their blueprint, their cookies, and pages that work in a platform's frame."""

from typing import Any

from flask import Blueprint, g, render_template, request
from itsdangerous import BadData, URLSafeTimedSerializer
from werkzeug.wrappers import Response

from engine.model.outcomes import Refused
from webapp.i18n.catalog import sentence
from webapp.i18n.languages import current_language
from webapp.lti.platforms import Platforms
from webapp.server.http import responses, security
from webapp.server.requests import http_status
from webapp.server.site import site

# How long a login can take, and how long a signed value works by default.
VALID_S = 600
FORM_MAX = 100_000

blueprint = Blueprint("lti", __name__)
blueprint.after_request(responses.no_store)


@blueprint.before_request
def _limit_forms() -> None:
    request.max_content_length = FORM_MAX


@blueprint.after_request
def _show_errors_in_frames(response: Response) -> Response:
    """Otherwise, the browser would replace the site's usual error page with its own."""
    if response.status_code >= 500 or response.status_code == 413:
        security.allow_any_frame()
    return response


def is_in_frame() -> bool:
    """Return True if the browser will show the answer in a frame. A page can't forge this header."""
    return request.headers.get("Sec-Fetch-Dest") in ("iframe", "frame", "object", "embed")


def allow_frames(*urls: str) -> None:
    """Let the registered platforms, and the sites with these URLs, show the answer in a frame."""
    security.allow("frame-ancestors", *platform_urls(), *urls)


def platform_urls() -> list[str]:
    """Return the sites that belong to registered platforms."""
    platforms = site()[Platforms]
    return sorted({origin for platform in platforms.all for origin in platforms.origins(platform)})


def keep_opener(response: Response) -> Response:
    """Let a pop-up window and the page that opened it send each other messages. Both need this."""
    response.headers["Cross-Origin-Opener-Policy"] = "unsafe-none"
    return response


def plain_page(name: str, **values: object) -> str:
    """Render a page that loads no modules."""
    return render_template(f"lti/{name}.html", words=current_language().words, modules=(), **values)


@blueprint.errorhandler(Refused)
def refused(error: Refused) -> Any:
    """Say what went wrong. A code can have another text for people who aren't learners."""
    if "text/html" not in request.accept_mimetypes.values():
        return responses.refusal(error)
    language = current_language()
    key = f"staff_advice.{error.code}"
    if g.get("lti_role", "learner") == "learner" or key not in language.words:
        key = f"refused.{error.code}"
    text = sentence(key, error.facts | {"field": error.field or "?"}, language)
    # It has nothing to click, and an unknown platform must be able to show it, too.
    security.allow_any_frame()
    page = plain_page("refusal", text=text)
    return page, http_status(error.code), responses.retry_after(error)


def sign(purpose: str, value: object) -> str:
    return site()[URLSafeTimedSerializer].dumps(value, salt=purpose)


def read_signed(purpose: str, signed: str, valid_s: int = VALID_S) -> Any:
    """Return the value that ``sign`` got, or None if it's forged or too old."""
    try:
        return site()[URLSafeTimedSerializer].loads(signed, valid_s, salt=purpose)
    except BadData:
        return None


def with_cookie(response: Response, name: str, value: object) -> Response:
    """Set a signed cookie that the browser also sends with the platform's form."""
    path = site().settings.path or "/"
    response.set_cookie(name, sign(name, value), VALID_S, path=path, secure=True, httponly=True, samesite="None")
    return response


def cookie(name: str) -> object:
    """Return the value of a signed cookie, or None if it's missing, forged, or too old."""
    return read_signed(name, request.cookies.get(name, ""))
