"""Serve the files that run Python in a browser. ``quorumscope build-runtime`` builds them."""

from flask import Blueprint, Response, abort, send_from_directory

from webapp.http.request_context import site
from webapp.http.static_files import FOREVER

runtime_files = Blueprint("runtime_files", __name__)


@runtime_files.get("/python/<version>/<name>")
def runtime_file(version: str, name: str) -> Response:
    """Send one of the runtime's files. They are stored compressed, and every browser accepts gzip."""
    folder = site().runtime
    if folder is None or folder.name != version:
        abort(404)
    response = send_from_directory(folder, f"{name}.gz", download_name=name, conditional=False)
    response.headers.update({"Content-Encoding": "gzip", "Cache-Control": FOREVER})
    return response
