"""The docs for operators and the dashboard match the code."""

import json
import re
from contextlib import closing
from functools import cache
from importlib import import_module
from pathlib import Path
from tempfile import TemporaryDirectory

import click
from prometheus_client.core import Metric

from tests.support import ROOT
from tools.socket_events import ALL_REFUSALS
from webapp.app import create_app
from webapp.cli import main
from webapp.i18n.catalog import ENGLISH
from webapp.server.monitoring import LIMITS, LOGGED, is_limit
from webapp.settings import SETTINGS, SETTINGS_VARIABLE, ServerSettings

HANDBOOK = ROOT / "docs" / "guides" / "operation.md"
TEXT = HANDBOOK.read_text()
SETTINGS_PAGE, LIMITS_PAGE = ((ROOT / "docs" / "reference" / name).read_text() for name in ("settings.md", "limits.md"))
ALL_TEXT = "\n".join((TEXT, SETTINGS_PAGE, LIMITS_PAGE))
DASHBOARD = json.loads((ROOT / "docs" / "operation" / "grafana.json").read_text())


@cache
def all_metrics() -> list[Metric]:
    """Return the metrics of the server and its features, by name."""
    with TemporaryDirectory() as folder:
        _, site = create_app(ServerSettings(data_dir=Path(folder)), "threading")
        with closing(site):
            return sorted(site.metrics.registry.collect(), key=lambda metric: metric.name)


def names(metric: Metric) -> list[str]:
    """Return the names that queries can use for a metric."""
    suffixes = {"counter": ["_total"], "histogram": ["_bucket", "_count", "_sum"]}
    return [metric.name + suffix for suffix in suffixes.get(metric.type, [""])]


def test_every_metric_in_the_docs_exists() -> None:
    named = set(re.findall(r"`(quorumscope_\w+?)(?:_total)?`", TEXT))
    assert len(named) >= 4
    assert named <= {metric.name for metric in all_metrics()}


def test_the_table_of_settings_is_complete() -> None:
    table = SETTINGS_PAGE.partition("| variable | default | what it does |\n|---|---|---|\n")[2].partition("\n\n")[0]
    rows = [[cell.strip(" `") for cell in line.strip("|").split("|")] for line in table.splitlines()]
    defaults = {field: getattr(ServerSettings(), field) for field in SETTINGS}
    expected = [
        (setting.variable, "" if defaults[field] is None else str(defaults[field]))
        for field, setting in SETTINGS.items()
    ]
    assert [(variable, default) for variable, default, _ in rows] == expected
    assert all(meaning.endswith(".") for *_, meaning in rows)


def test_every_variable_in_the_docs_exists() -> None:
    known = {setting.variable for setting in SETTINGS.values()} | {SETTINGS_VARIABLE}
    assert set(re.findall(r"\b(?:QUORUMSCOPE_\w+|\w+_URL)\b", ALL_TEXT)) <= known


def _is_about_a_limit(code: str) -> bool:
    """Return True if a code means that something has reached a limit."""
    sentence = ENGLISH.words[f"refused.{code}"]
    return is_limit(code) or code.startswith("disk_") or ("{max}" in sentence and "{min}" not in sentence)


def _limits() -> list[tuple[str, str]]:
    """Return each limit in the page's tables, and what happens above it."""
    return re.findall(r"^\| (?!What \|)[^|]+\|([^|]+)\|([^|]+)\|$", LIMITS_PAGE, re.M)


def test_the_tables_of_limits_are_complete() -> None:
    codes = {code for _, above in _limits() for code in re.findall(r"`(\w+)`", above)}
    assert {code for code in ALL_REFUSALS if _is_about_a_limit(code)} <= codes <= set(ALL_REFUSALS)
    rates = {setting.variable for setting in SETTINGS.values() if setting.parse is SETTINGS["commands"].parse}
    assert rates <= {limit.strip(" `") for limit, _ in _limits()}


def test_each_number_in_the_tables_of_limits_is_its_constant() -> None:
    numbers = [limit.strip() for limit, _ in _limits() if re.search(r"\d", limit)]
    assert len(numbers) > 40
    for limit in numbers:
        match = re.fullmatch(r"([\d,.]+) (?:(s|kB|MB) )?<!-- ([\w.]+)\.(\w+) -->", limit)
        assert match, f"{limit} names no constant"
        number, unit, module, name = match.groups()
        documented = float(number.replace(",", "")) * {"kB": 1_000, "MB": 1_000_000}.get(unit, 1)
        actual = getattr(import_module(module), name) * (1_000_000 if "MEGABYTES" in name else 1)
        assert documented == actual, name


def _command(words: list[str]) -> click.Command:
    context = click.Context(main)
    found: click.Command = main
    for word in words:
        assert isinstance(found, click.Group), words
        inner = found.get_command(context, word)
        assert inner is not None, words
        found = inner
    return found


def test_every_command_in_the_docs_exists_with_its_options() -> None:
    named = re.findall(r"quorumscope (?!quorumscope)((?:[a-z]+(?:-[a-z]+)* ?)+)([^\n`#]*)", ALL_TEXT)
    assert len(named) > 12
    for words, rest in named:
        command = _command(words.split())
        options = {name for parameter in command.params for name in parameter.opts} | {"--help"}
        assert set(re.findall(r"--[a-z]+", rest)) <= options, words


def test_every_linked_file_exists() -> None:
    links = re.findall(r"\]\(([^)#]+)\)", TEXT)
    assert len(links) > 2
    for link in links:
        assert (HANDBOOK.parent / link).exists(), link


def _queried() -> set[str]:
    queries = [target["expr"] for panel in DASHBOARD["panels"] for target in panel["targets"]]
    return {name for query in queries for name in re.findall(r"\b(?:quorumscope|process|python)_\w+", query)}


def test_the_dashboard_shows_every_metric_of_ours() -> None:
    known = {name for metric in all_metrics() for name in names(metric)}
    assert _queried() <= known
    assert {name for name in known if name.startswith("quorumscope_")} <= _queried()


def test_dashboard_panels_have_different_positions() -> None:
    places = [(panel["gridPos"]["x"], panel["gridPos"]["y"]) for panel in DASHBOARD["panels"]]
    assert len(set(places)) == len(places) > 8


def test_limits_in_the_metrics_are_refusals() -> None:
    assert set(ALL_REFUSALS) >= LIMITS | LOGGED
