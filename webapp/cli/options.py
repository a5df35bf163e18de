"""The options that several commands share, so that they're spelled the same everywhere."""

import re
from collections.abc import Callable, Iterable
from functools import wraps
from typing import Annotated, Any

import click
from msgspec import Meta

from engine import SCENARIOS
from engine.model.outcomes import Refused
from engine.model.spelling import nearest
from engine.simulation import SEED_MAX
from webapp.arguments import checked, message_of
from webapp.cli.console import OneOf, fail
from webapp.player.embed import parse_settings
from webapp.player.options import THEMES, VIEWS, PlayerOptions, player_options

# These settings have their own options. --w 1 is short for --set w=1.
_SHORTCUTS = ("n", "w", "r", "nodes", "latency")
# The upper limit depends on the command.
_NodeCount = Annotated[int, Meta(ge=1)]

_SETTING_OPTIONS = (
    click.option("-n", "--n", type=int, help="The replication factor."),
    click.option("-w", "--w", type=int, help="The write quorum."),
    click.option("-r", "--r", type=int, help="The read quorum."),
    click.option("--nodes", type=int, help="The number of nodes."),
    click.option("--latency", metavar="PROFILE", help="The latency profile, such as LNKD-SSD."),
    click.option("--set", "pairs", metavar="NAME=VALUE", multiple=True, help="Change a setting. You can repeat this."),
)

_PLAYER_OPTIONS = (
    click.option("--from", "from_ms", type=float, metavar="MS", help="Where the saved run starts."),
    click.option("--to", "to_ms", type=float, metavar="MS", help="Where it ends."),
    click.option("--view", type=OneOf(VIEWS), help="Its view. [default: stage]"),
    click.option("--theme", type=OneOf(THEMES), help="Its colors. [default: auto]"),
    click.option("--width", type=int, metavar="PIXELS", help="Its width."),
    click.option("--height", type=int, metavar="PIXELS", help="Its height."),
)

seed_option = click.option("--seed", type=click.IntRange(0, SEED_MAX), help="The random seed. [default: 1]")


def takes_settings(command: Callable[..., None]) -> Callable[..., None]:
    """Add the options for settings. The command gets ``settings``, a Configure, and ``nodes``, which may be None."""

    @wraps(command)
    def with_settings(pairs: tuple[str, ...], **others: Any) -> None:
        shortcuts = {name: others.pop(name) for name in _SHORTCUTS}
        given = _pairs_from(pairs)
        for name, value in shortcuts.items():
            if value is not None and given.setdefault(name, str(value)) != str(value):
                fail(f"--{name} {value} contradicts --set {name}={given[name]}.")
        try:
            nodes_text = given.pop("nodes", None)
            nodes = None if nodes_text is None else checked("nodes", nodes_text, _NodeCount, strict=False)
            settings = parse_settings(f"{name}={value}" for name, value in given.items())
        except Refused as refused:
            fail(refusal_of_option(refused))
        command(settings=settings, nodes=nodes, **others)

    for option in reversed(_SETTING_OPTIONS):
        option(with_settings)
    return with_settings


def takes_player_options(command: Callable[..., None]) -> Callable[..., None]:
    """Add the options for a saved run. The command gets them as ``player``."""

    @wraps(command)
    def with_player(**others: Any) -> None:
        values = {name: others.pop(name) for name in PlayerOptions.__struct_fields__}
        given = {name: value for name, value in values.items() if value is not None}
        try:
            if given and not (others["html"] or others["output"]):
                raise Refused(
                    "invalid", next(iter(given)), reason="This is for a saved run. Add --html FILE, or -o FILE."
                )
            player = player_options(**given)
        except Refused as refused:
            fail(refusal_of_option(refused))
        command(player=player, **others)

    for option in reversed(_PLAYER_OPTIONS):
        option(with_player)
    return with_player


def _pairs_from(texts: Iterable[str]) -> dict[str, str]:
    """Return the values from --set by name. One text may have several pairs, with commas or spaces between them."""
    pairs = {}
    for text in texts:
        for pair in re.split(r"[,\s]+(?=\w+\s*=)", text.strip()):
            name, _, value = map(str.strip, pair.partition("="))
            if not value:
                fail(f"--set: expected name=value, such as w=1, not {pair!r}.")
            pairs[name] = value
    return pairs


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
    pairs = _pairs_from(context.params.get("pairs", ()))
    if name == "settings":
        option = "--set"
    elif name in pairs:
        option = f"--set {name}"
    else:
        option = options.get(name, refused.field)
    return message_of(
        Refused(refused.code, option, **refused.facts), {option or "": (context.params | pairs).get(name)}
    )
