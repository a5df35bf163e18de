"""The page that tells visitors what this site stores, and for how long."""

from urllib.parse import urlsplit

from flask import Blueprint

from webapp.http.request_context import site
from webapp.http.room_pages import page

privacy_page = Blueprint("privacy", __name__)


@privacy_page.get("/privacy")
def privacy() -> str:
    settings = site().settings
    contact = settings.contact
    return page(
        "privacy.html",
        "js/lessons/glossary_page.js",
        {},
        settings=settings,
        provider=urlsplit(settings.oidc_issuer or "").hostname,
        contact=contact,
        contact_link=f"mailto:{contact}" if contact and "@" in contact and "://" not in contact else contact,
    )
