"""Fill in the forms of a teacher's pages in a platform's frame, without a browser."""

import html
import re
from collections.abc import Callable
from typing import Any


class TeacherPage:
    """The page of a ``response``. ``post`` sends a form to a path, with Requests or with Flask's test client."""

    def __init__(self, response: Any, post: Callable[[str, dict[str, Any]], Any]) -> None:
        self.response = response
        self.status = response.status_code
        self.text = html.unescape(response.text)
        self._post = post
        self.forms = [
            (html.unescape(action), _fields(content))
            for action, content in re.findall(r'<form [^>]*action="(.*?)"(.*?)</form>', response.text, re.S)
        ]

    def offers(self, step: str) -> list[str]:
        """Return the classes for which the page has this step."""
        return [fields["class_id"] for _, fields in self.forms if fields.get("step") == step]

    def submit(self, step: str, /, **changes: Any) -> TeacherPage:
        """Send the first form for a step."""
        assert self.offers(step), self.text
        action, fields = next(form for form in self.forms if form[1].get("step") == step)
        return TeacherPage(self._post(action, fields | changes), self._post)

    def prove(self, token: str) -> TeacherPage:
        return self.submit("prove", link=token)

    def connect(self, token: str) -> TeacherPage:
        return self.prove(token).go_on()

    def go_on(self) -> TeacherPage:
        return self.submit("use")

    def new_term(self) -> TeacherPage:
        return self.submit("plan_term").submit("create")

    def pick(self, *chapters: str) -> str:
        """Return the JWT that goes back to the platform."""
        [(_, fields)] = self.submit("add", chapter=list(chapters)).forms
        return fields["JWT"]

    @property
    def access(self) -> tuple[str, str]:
        """The ID of the connected class, and its teachers' token."""
        return re.findall(r"/teach/([\w-]+)#teacher=([\w.-]+)", self.text)[0]


def _fields(form: str) -> dict[str, str]:
    inputs = re.findall(r'<input (?!type="(?:checkbox|radio))[^>]*?name="([^"]*)"[^>]*? value="([^"]*)"', form)
    return {name: html.unescape(value) for name, value in inputs}
