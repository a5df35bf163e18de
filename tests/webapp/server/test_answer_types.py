"""Every answer that a script can read has a generated type (dist/types/wire.d.ts).

For a new one, return ``JsonResponse[SomeStruct]`` or ``JobStream[SomeJob]``, and run ``make generate``.
"""

import re
from annotationlib import get_annotations
from pathlib import Path

from flask import Flask

from tools import codegen
from tools.http_answers import views_of
from webapp.app import create_app
from webapp.lti.views import blueprint as lti
from webapp.settings import ServerSettings

FILES = {
    *(f"GET /classes/<class_id>/{name}" for name in ("code.zip", "export", "members/<member>", "results.csv")),
    *(f"GET /r/<room>/{name}" for name in ("log.jsonl", "operations.jsonl", "player.html")),
    "GET /docs/",
    "GET /docs/<path:path>",
    "GET /embed/quorum-scope.js",
    "GET /hints/<slug>.json",
    "GET /join/<code>/qr.svg",
    "GET /python/<version>/<name>",
    "GET /static/<version>/<path:filename>",
    "GET /words/<version>/<language>/<path:script>.<suffix>",
}
PAGES_OR_REDIRECTS = {
    "GET /r/<room_id>",
    "POST /class/<class_id>/lti/student",
    "GET /lti/login",
    "POST /lti/login",
    "POST /lti/launch",
    "GET /lti/proof",
    "POST /lti/teacher",
    "POST /class/<class_id>/lti/teacher",
    "POST /class/<class_id>/lti",
}
FOR_OTHER_PROGRAMS = {
    f"GET /{path}" for path in ("doctor", "healthz", "lti/jwks", "metrics", "readyz", "robots.txt", "sitemap.xml")
}


def test_every_request_returns_a_page_a_file_or_a_generated_type(tmp_path: Path) -> None:
    app, site = create_app(ServerSettings(data_dir=tmp_path), "threading")
    site.close()
    with_lti = Flask("lti", static_folder=None)
    with_lti.register_blueprint(lti)
    views = views_of(app) | views_of(with_lti)

    generated = re.findall(r"Request extends `([A-Z]+) (.*)` \?", codegen.types())
    typed = {f"{method} /{path}" for method, path in generated}
    not_pages = {request for request, view in views.items() if get_annotations(view).get("return") is not str}
    untyped = {request for request in not_pages if re.sub(r"<[\w:]+>", "${string}", request) not in typed}
    assert untyped == FILES | PAGES_OR_REDIRECTS | FOR_OTHER_PROGRAMS
