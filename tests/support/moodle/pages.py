"""Moodle's pages, reduced to their frames and forms. No one signs in: an address names its user."""

from html import escape
from typing import NamedTuple

from flask import Blueprint, abort, request
from joserfc.errors import JoseError

from tests.support.moodle.services import moodle

pages = Blueprint("pages", __name__, url_prefix="/mod/lti")


class Form(NamedTuple):
    """What Moodle has the browser post to the tool."""

    action: str
    fields: dict[str, str]


def _page(title: str, body: str) -> str:
    return f"""<!doctype html><html lang="en"><title>{escape(title)}</title>
        <meta name="viewport" content="width=device-width"><link rel="icon" href="data:,">
        <style>h1 {{ font-size: 20px }} iframe {{ width: 100%; height: calc(100vh - 80px); border: 0 }}</style>
        <h1>{escape(title)}</h1>{body}"""


def _frame(url: str) -> str:
    return f'<iframe id="contentframe" name="contentframe" title="Tool" src="{escape(url)}"></iframe>'


def _submit(form: Form) -> str:
    inputs = "".join(
        f'<input type="hidden" name="{name}" value="{escape(text)}">' for name, text in form.fields.items()
    )
    script = "<script>document.forms[0].submit()</script>"
    return _page("", f'<form method="post" action="{escape(form.action)}">{inputs}</form>{script}')


@pages.get("/toolconfigure.php")
def registration() -> str:
    script = """<script>addEventListener("message", ({data}) => {
        if (data?.subject === "org.imsglobal.lti.close") document.querySelector("iframe").outerHTML = "<p>Pending</p>";
    })</script>"""
    return _page("Manage tools", script + _frame(moodle().registration_url(request.args["url"])))


@pages.get("/view.php")
def view() -> str:
    activity = moodle().activities[request.args["id"]]
    url = f"launch.php?{request.query_string.decode()}"
    link = f'<a href="{escape(url)}" target="_blank">Open in new window</a>'
    # As measured in a real Moodle: 374 × 421 in a window of 390 × 664, and 971 × 410 in one of 1366 × 650.
    layout = """<style>
        iframe { position: absolute; top: 228px; left: 8px; width: calc(100vw - 16px); height: calc(100vh - 243px) }
        @media (width >= 992px) { iframe { left: 340px; width: calc(100vw - 395px); height: calc(100vh - 240px) } }
    </style>"""
    return _page(activity.title, link if activity.opens_window else layout + _frame(url))


@pages.get("/launch.php")
def launch() -> str:
    user = moodle().users[request.args["user"]]
    activity = moodle().activities[request.args["id"]]
    return _submit(moodle().login(moodle().claims(user, activity, as_student="as_student" in request.args)))


@pages.route("/auth.php", methods=["GET", "POST"])
def authorize() -> str:
    return _submit(moodle().authorize(request.values.to_dict()))


@pages.get("/modedit.php")
def activity_form() -> str:
    form = """<form method="post" hidden><input type="hidden" name="JWT">
        <button>Save and return to course</button></form>
        <script>function processContentItemReturnData(token) {
            document.querySelector("iframe").remove();
            document.forms[0].JWT.value = token;
            document.forms[0].hidden = false;
        }</script>"""
    return _page("Select content", form + _frame(f"contentitem.php?{request.query_string.decode()}"))


@pages.get("/contentitem.php")
def select_content() -> str:
    user = moodle().users[request.args["user"]]
    course = moodle().courses[request.args["course"]]
    return _submit(moodle().login(moodle().deep_linking_claims(user, course, moodle().tools[request.args["id"]])))


@pages.post("/contentitem_return.php")
def content_selected() -> str:
    token = request.form["JWT"]
    try:
        moodle().content_items(moodle().tools[request.args["id"]], token)
    except JoseError, LookupError:
        abort(400)
    # Outside the frame, this reports success, too.
    script = f'<script>parent.processContentItemReturnData?.("{token}")</script>'
    return _page("Successfully fetched tool configuration from the selected content.", script)


@pages.post("/modedit.php")
def save_activities() -> str:
    course = moodle().courses[request.args["course"]]
    added = moodle().save_deep_link(course, moodle().tools[request.args["id"]], request.form["JWT"])
    items = "".join(f"<li>{escape(activity.title)}</li>" for activity in added)
    return _page(course.title, f"<ul>{items}</ul>")
