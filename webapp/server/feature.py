"""A feature, and the application that the server makes of its features."""

from collections.abc import Callable, Iterable, Mapping
from functools import partial, update_wrapper
from typing import Any, TypeAlias, cast
from wsgiref.types import StartResponse, WSGIEnvironment

from flask import Blueprint, Flask, Response, request
from flask.templating import Environment as FlaskEnvironment
from flask.typing import ResponseReturnValue
from jinja2 import BaseLoader, Environment, FileSystemLoader, FunctionLoader, Template
from werkzeug.exceptions import HTTPException

from engine.model.outcomes import Refused
from webapp.i18n.languages import Languages, add_languages, current_language
from webapp.i18n.translations import TRANSLATIONS
from webapp.paths import TEMPLATES
from webapp.server import DOCTOR, MONITORING, SOCKETS
from webapp.server.endpoints import ApiCall, Attachment, Endpoints, JobStream, Route
from webapp.server.http import docs, responses, views
from webapp.server.http.page_cache import PageCache
from webapp.server.http.request_limits import limit_requests
from webapp.server.http.security import guard_all, guard_pages
from webapp.server.http.static_files import StaticCache, assets, serve_assets
from webapp.server.jobs import Answer, Job
from webapp.server.limits.usage import visitor
from webapp.server.policy import Policy
from webapp.server.requests import SocketRequest
from webapp.server.site import Site, bearer_token, site
from webapp.server.transport.sockets import Connection
from webapp.settings import ServerSettings

# ``webapp.app.create_app``, which gets the settings and Socket.IO's async mode.
CreateApp: TypeAlias = Callable[[ServerSettings, str], tuple[Flask, Site]]


class Feature(Blueprint):
    """A blueprint for a feature's pages that also registers the rest of it.

    Args:
        endpoints: The HTTP endpoints that also work without a server.
        requests: The type of each socket event. ``setup`` adds their handlers with ``site.sockets.on``.
    """

    def __init__(
        self, name: str, endpoints: Endpoints | None = None, requests: Mapping[str, type[SocketRequest]] | None = None
    ) -> None:
        super().__init__(name, f"webapp.{name}")
        self.routes = endpoints.routes if endpoints else []
        self.requests = requests or {}
        api = Blueprint("api", self.import_name)
        api.register_error_handler(Refused, responses.refusal)
        for route in self.routes:
            view = update_wrapper(partial(_serve, route), route.handler)
            api.add_url_rule(route.path, view_func=view, methods=[route.method])
        self.register_blueprint(api)
        self.setup(lambda site: site.sockets.requests.update(self.requests))

    def setup(self, set_up: Callable[[Site], None]) -> None:
        """Register a function that adds the feature's parts to each new site. Use it as a decorator."""
        self.record_once(lambda state: set_up(state.app.extensions["site"]))


class JobResponse[J: Job](Response):
    """A response with a job's output. The page's types are generated from the views that return one."""

    @classmethod
    def of(cls, job: JobStream[J]) -> JobResponse[J]:
        lines = site().pool.run(job.make_job, visitor.get(), is_short=job.is_short)
        return cast("JobResponse[J]", cls.force_type(responses.stream(lines)))


def _serve(route: Route, **segments: str) -> Response:
    """Answer a request to an endpoint. Child processes run its jobs."""
    call = ApiCall(site(), site().policy, current_language(), request.stream, _result, bearer_token())
    match route.answer(call, request.args, segments):
        case JobStream() as job:
            return JobResponse.of(job)
        case Attachment(name, content, media_type):
            return responses.download(Response(content, mimetype=media_type), name)
        case value:
            return responses.JsonResponse(value)


def _result(job: JobStream) -> Answer:
    return site().pool.result(job.make_job, visitor.get(), is_short=job.is_short)


class _Templates(FlaskEnvironment):
    def get_template(self, *arguments: Any, **options: Any) -> Template:
        """Return a template. The first request for a page compiles many, which takes too long for one turn."""
        self.app.extensions["site"].interrupts.yield_if_due()
        return super().get_template(*arguments, **options)


class Application(Flask):
    """The features, and everything that a request passes through. For the other arguments, see ``Site``."""

    jinja_environment = _Templates

    def __init__[C: Connection](
        self,
        features: Iterable[Feature],
        policy: Callable[[Site], Policy[C]],
        connection: type[C],
        settings: ServerSettings,
        async_mode: str,
    ) -> None:
        """Raises StoreFailed or BadTranslation."""
        super().__init__("webapp", static_folder=None, template_folder=None)
        self.jinja_loader = _read_now(FileSystemLoader(TEMPLATES), self.jinja_env)
        self.jinja_env.policies["json.dumps_kwargs"] = {"separators": (",", ":"), "sort_keys": True}
        self.pages = PageCache()
        guard_pages(self, settings)
        serve_assets(self)
        languages = Languages(TRANSLATIONS, settings.translations)
        add_languages(self, languages)
        self.extensions["site"] = self.site = Site(self, policy, connection, settings, async_mode, assets.page_version)
        limit_requests(self, self.site)
        guarded = StaticCache(guard_all(self, self.wsgi_app, settings), assets)
        self._entrance = languages.route(guarded, excluded=(*MONITORING, DOCTOR, SOCKETS.rstrip("/")))
        self.register_error_handler(HTTPException, responses.failed_page)
        self.register_error_handler(Refused, responses.refused_page)
        self.teardown_request(_forget_routing_error)
        for blueprint in (views.blueprint, docs.blueprint, *features):
            self.register_blueprint(blueprint)

    def __call__(self, environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        return self._entrance(environ, start_response)

    def dispatch_request(self) -> ResponseReturnValue:
        if page := self.pages.answer():
            return page
        # The first request for a page has just read all static files.
        self.site.interrupts.yield_if_due()
        response = super().dispatch_request()
        if request.method not in ("GET", "HEAD"):
            # The answer is a receipt. That's also true if the request was repeated, and so has stored nothing itself.
            self.site.disk.wait()
        return response

    def process_response(self, response: Response) -> Response:
        response = super().process_response(response)
        self.pages.keep(response)
        return response

    def handle_user_exception(self, e: Exception) -> Any:
        """Count refused HTTP requests. The sockets count their own."""
        if isinstance(e, Refused):
            self.site.metrics.refused(e.code)
        return super().handle_user_exception(e)


def _read_now(loader: BaseLoader, environment: Environment) -> BaseLoader:
    """Return a loader with the templates as they are now. After an upgrade, the files don't fit the running code."""
    names = [name for name in loader.list_templates() if "/." not in f"/{name}"]
    templates = {}
    for name in names:
        source, path, is_up_to_date = loader.get_source(environment, name)
        templates[name] = _without_indentation(source), path, is_up_to_date
    return FunctionLoader(templates.get)


def _without_indentation(source: str) -> str:
    """Remove the spaces that begin a template's lines. No page needs them, but each visitor would download them."""
    return "\n".join(line.lstrip(" ") for line in source.split("\n"))


def _forget_routing_error(_error: BaseException | None) -> None:
    """Break the cycles of a request, its error, and the traceback. Otherwise, a flood of wrong URLs fills memory."""
    if request.routing_exception is not None:
        request.routing_exception.__traceback__ = None
        request.routing_exception = None
