"""The options that several commands share, so that they're spelled the same everywhere."""

from collections.abc import Callable
from functools import wraps
from typing import Any

import click

from engine import SCENARIOS
from engine.model.commands import Configure
from engine.model.outcomes import Refused
from engine.model.spelling import nearest, suggestion
from engine.simulation import SEED_MAX
from webapp.cli.console import fail
from webapp.i18n.catalog import explain
from webapp.rooms.embed import parse_settings

# These settings have their own options. --w 1 is short for --set w=1.
_SHORTCUTS = ("n", "w", "r", "latency")

_SETTING_OPTIONS = (
    click.option("-n", "--n", type=int, help="The replication factor."),
    click.option("-w", "--w", type=int, help="The write quorum."),
    click.option("-r", "--r", type=int, help="The read quorum."),
    click.option("--nodes", type=click.IntRange(1), help="The number of nodes."),
    click.option("--latency", metavar="PROFILE", help="The latency profile, such as LNKD-SSD."),
    click.option("--set", "pairs", metavar="NAME=VALUE", multiple=True, help="Change a setting. You can repeat this."),
)


class OneOf(click.Choice[str]):
    """A choice in which case doesn't count, and hyphens are as good as underscores. Its error suggests one."""

    def normalize_choice(self, choice: object, ctx: click.Context | None) -> str:
        return str(choice).casefold().replace("-", "_")

    def get_metavar(self, param: click.Parameter, ctx: click.Context) -> str:
        return f"[{'|'.join(self.choices)}]"

    def get_invalid_choice_message(self, value: Any, ctx: click.Context | None) -> str:
        return f"{value!r} is unknown. {suggestion(value, self.choices)}"


seed_option = click.option("--seed", type=click.IntRange(0, SEED_MAX), help="The random seed. [default: 1]")


def takes_settings(command: Callable[..., None]) -> Callable[..., None]:
    """Add the options for settings. The command gets ``settings``, a Configure, and ``nodes``, which may be None."""

    @wraps(command)
    def with_settings(pairs: tuple[str, ...], nodes: int | None, **others: Any) -> None:
        shortcuts = {name: others.pop(name) for name in _SHORTCUTS}
        words = []
        for pair in pairs:
            if pair.startswith("nodes="):
                nodes = _nodes_from(pair.removeprefix("nodes="))
            else:
                words.append(pair)
        words += [f"{name}={value}" for name, value in shortcuts.items() if value is not None]
        command(settings=_settings_from(words), nodes=nodes, **others)

    for option in reversed(_SETTING_OPTIONS):
        option(with_settings)
    return with_settings


def _nodes_from(text: str) -> int:
    if not text.isdecimal() or int(text) < 1:
        fail(f"--set nodes: Expected a whole number from 1, not {text!r}.")
    return int(text)


def _settings_from(words: list[str]) -> Configure:
    try:
        return parse_settings(words)
    except Refused as refused:
        fail(refusal_of_option(refused))


def neither_scenario_nor_file(name: str) -> str:
    """Return the error for an argument that can be either."""
    intended = nearest(name, SCENARIOS)
    advice = f"Did you mean {intended}?" if intended else "`quorumscope scenarios` lists the scenarios."
    return f"{name!r} is neither a scenario nor a file. {advice}"


def refusal_of_option(refused: Refused) -> str:
    """Return the sentence for a refusal, after the option that the wrong field came from."""
    context = click.get_current_context()
    name = (refused.field or "").removeprefix("settings.")
    options = {option.name: option.opts[-1] for option in context.command.params if isinstance(option, click.Option)}
    is_in_set = any(pair.startswith(f"{name}=") for pair in context.params.get("pairs", ()))
    if name == "settings":
        option = "--set"
    elif is_in_set:
        option = f"--set {name}"
    elif name in options:
        option = options[name]
    else:
        return explain(refused)
    return f"{option}: {explain(refused, with_field=False)}"
