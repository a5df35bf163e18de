"""The format of log lines, and what they never contain."""

import io
import json
import logging
from collections.abc import Iterator
from contextlib import contextmanager, redirect_stderr

import pytest

from webapp.server import logs
from webapp.settings import LogStyle, ServerSettings

OURS = logging.getLogger("webapp.somewhere")
LIBRARY = logging.getLogger("library")
NAME = "Ada-Lovelace"


class LogCapture:
    """The log output since the last call."""

    def __init__(self, style: LogStyle) -> None:
        self.is_json = style == "json"
        self._stream = io.StringIO()

    def text(self) -> str:
        text = self._stream.getvalue()
        self._stream.truncate(0)
        self._stream.seek(0)
        return text

    @contextmanager
    def listening(self, style: LogStyle) -> Iterator[None]:
        root = logging.getLogger()
        before, level = root.handlers[:], root.level
        root.handlers[:] = []
        with redirect_stderr(self._stream):
            logs.configure(style)
        yield
        root.handlers[:] = before
        root.setLevel(level)


@pytest.fixture(params=["plain", "json"])
def captured(request: pytest.FixtureRequest) -> Iterator[LogCapture]:
    captured = LogCapture(request.param)
    with captured.listening(request.param):
        yield captured


def test_a_line_has_a_time_a_level_a_code_and_facts(captured: LogCapture) -> None:
    logs.emit(OURS, "swept", rooms=12, why="nobody came")
    text = captured.text()
    if captured.is_json:
        line = json.loads(text)
        assert line.pop("time").endswith("Z")
        assert line == {"level": "info", "event": "swept", "rooms": 12, "why": "nobody came"}
    else:
        time, rest = text.split(" ", 1)
        assert time.endswith("Z")
        assert rest == "info swept rooms=12 why='nobody came'\n"


def _fail(quoted: str) -> None:
    try:
        raise KeyError(quoted)
    except KeyError as error:
        raise RuntimeError(f"nothing is known of {quoted}") from error


def test_exceptions_are_logged_with_their_location_but_without_data(captured: LogCapture) -> None:
    try:
        _fail(NAME)
    except RuntimeError:
        OURS.exception("it failed")
    text = captured.text()
    assert text.count("\n") == 1 if captured.is_json else True
    trace = json.loads(text)["traceback"] if captured.is_json else text
    assert trace.count("Traceback (most recent call last):") == 2
    assert "KeyError" in trace
    assert "which led to:" in trace
    assert "RuntimeError" in trace
    assert "test_logs.py" in trace
    assert NAME not in text


def test_messages_from_the_interpreter_are_logged(captured: LogCapture) -> None:
    try:
        len(5)
    except TypeError:
        OURS.exception("it failed")
    assert "object of type 'int' has no len()" in captured.text()


def test_messages_from_libraries_are_logged_without_arguments(captured: LogCapture) -> None:
    LIBRARY.error("no such user: %s", "Ada-Lovelace")
    text = captured.text()
    assert "no such user: %s" in text
    assert "Ada" not in text
    LIBRARY.warning("%s looks odd", "Ada-Lovelace")
    assert captured.text() == ""


def test_frequent_events_are_logged_once_and_then_counted(captured: LogCapture) -> None:
    now_s = 0.0
    throttled = logs.Throttled(OURS, "refused", lambda: now_s)
    for _ in range(500):
        throttled.count("too_fast")
    throttled.count("too_much")
    now_s = logs.EVERY_S
    throttled.count("too_fast")
    throttled.count("too_much")
    throttled.count("too_much")
    now_s += logs.EVERY_S
    throttled.count("too_much")
    lines = captured.text().splitlines()
    if captured.is_json:
        counts = [(line["code"], line["times"]) for line in map(json.loads, lines)]
    else:
        facts = [dict(fact.split("=") for fact in line.split()[3:]) for line in lines]
        counts = [(fact["code"], int(fact["times"])) for fact in facts]
    assert counts == [("too_fast", 1), ("too_much", 1), ("too_fast", 500), ("too_much", 1), ("too_much", 2)]


def test_only_changed_settings_are_logged_and_no_secrets() -> None:
    changed = logs.changed_settings(ServerSettings(database_url="postgresql://owner:hunter2@db/q", metrics="on"))
    assert changed == {"database_url": "set", "metrics": "on"}
