"""Create the web application: its pages, sockets, and everything that a request passes through."""

import logging

from flask import Flask
from flask_socketio import SocketIO

from webapp.accounts.views import account_pages, keep_sessions, password_pages, privacy_page, provider_pages
from webapp.challenges.views import challenge_page
from webapp.classroom.views import account_classes, class_documents, class_pages, plan_pages
from webapp.histories.views import history_pages
from webapp.i18n.languages import Languages, add_languages
from webapp.i18n.translations import TRANSLATIONS
from webapp.lessons.views import home_page, lesson_pages, quiz_pages
from webapp.paths import TEMPLATES
from webapp.rooms.views import embed_pages, pages
from webapp.server.api import downloads
from webapp.server.codec import PACKET_BYTES_MAX, Json, PlainPacket
from webapp.server.rate_limits import limit_requests
from webapp.server.security import guard_all, guard_pages
from webapp.server.site import Site
from webapp.server.static_files import StaticCache, assets, serve_assets
from webapp.server.views import count_refusals, operation, runtime_files
from webapp.settings import ServerSettings

PAGES = (
    home_page,
    pages,
    embed_pages,
    lesson_pages,
    quiz_pages,
    history_pages,
    challenge_page,
    privacy_page,
    class_pages,
    plan_pages,
    class_documents,
    downloads,
    runtime_files,
    operation,
)


def create_app(settings: ServerSettings, async_mode: str) -> tuple[Flask, Site]:
    """Create the application, and the site that it shows.

    Raises:
        StoreFailed: The database can't be opened.
        BrokenLesson: One of the site's own lessons has errors.
        BadTranslation: One of the site's own translations has errors.
    """
    app = Flask(__name__, static_folder=None, template_folder=str(TEMPLATES))
    guard_pages(app, settings)
    serve_assets(app)
    add_languages(app, Languages(TRANSLATIONS, *([settings.translations] if settings.translations else [])))
    socketio = SocketIO(
        app,
        async_mode=async_mode,
        # Handle each connection's requests one after another, so that commands are logged in order.
        async_handlers=False,
        serializer=PlainPacket,
        json=Json,
        max_http_buffer_size=PACKET_BYTES_MAX,
        http_compression=False,
        ping_interval=10,
        ping_timeout=10,
        # The gate checks the origin.
        cors_allowed_origins=[],
    )
    logging.getLogger("engineio.server").setLevel(logging.CRITICAL)
    app.extensions["site"] = site = Site(settings, socketio)
    limit_requests(app, site.limits, site.long_work, site.classes.tokens.holder)
    guard_all(app, settings)
    app.wsgi_app = StaticCache(app.wsgi_app, assets)  # type: ignore[method-assign]
    count_refusals(app, site.metrics)
    for blueprint in PAGES:
        app.register_blueprint(blueprint)
    app.jinja_env.globals["has_accounts"] = site.accounts is not None  # type: ignore[assignment]
    if site.accounts is not None:
        _add_accounts(app, site)
    return app, site


def _add_accounts(app: Flask, site: Site) -> None:
    """Add the account pages and their sessions."""
    keep_sessions(app, site.classes.store.secret("sessions"))
    app.register_blueprint(account_classes)
    app.register_blueprint(account_pages)
    if site.settings.accounts == "password":
        app.register_blueprint(password_pages)
        return
    # Authlib is large, and most sites don't need it.
    from webapp.accounts.oidc import Provider

    settings = site.settings
    assert settings.oidc_issuer and settings.oidc_client_id and settings.oidc_client_secret
    site.provider = Provider(
        app,
        settings.oidc_issuer,
        settings.oidc_client_id,
        settings.oidc_client_secret,
        settings.allowed_domain,
        settings.allowed_claim,
    )
    app.register_blueprint(provider_pages)
