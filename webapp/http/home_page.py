"""The home page."""

from flask import Blueprint, redirect, request, url_for
from werkzeug.wrappers import Response

from webapp.http.lesson_pages import lesson_told
from webapp.http.request_context import site
from webapp.http.room_pages import page
from webapp.rooms.bakery import BAKERY

home_page = Blueprint("home", __name__)


@home_page.get("/")
def home() -> str | Response:
    """Show a live cluster to break, and where to go next. A link that names a scenario opens it in a sandbox."""
    query = request.args
    if name := query.get("scenario"):
        return redirect(url_for("pages.scenario", name=name, seed=query.get("seed"), lang=query.get("lang")))
    lessons = [lesson_told(lesson) for lesson in site().lessons]
    boot = {"room": None, "scenario": BAKERY.scenario.name, "seed": None, "run": None, "lessons": lessons}
    return page("home.html", "js/rooms/home_page.js", boot)
