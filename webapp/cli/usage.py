"""Say what's wrong with a command line, and what to write instead. It's only imported after a mistake."""

import re

import click

from engine.cluster import declared_settings
from engine.model.spelling import nearest, suggestion


def usage_sentence(error: click.ClickException) -> str:
    """Return Click's error as one line."""
    match error:
        case click.exceptions.NoSuchCommand(ctx=click.Context(command=click.Group() as group) as context):
            # People also write `help` for --help.
            name = error.command_name
            option = nearest(name, _options_of(context))
            advice = f"Did you mean {option}?" if option else suggestion(name, group.list_commands(context))
            return f"Unknown command {name!r}. {advice}"
        case click.NoSuchOption(ctx=click.Context() as context):
            return f"Unknown option {error.option_name}. {_instead_of_option(error.option_name, context)}"

    message = " ".join(error.format_message().split())
    if isinstance(error, click.UsageError) and error.ctx and not isinstance(error, click.BadParameter):
        pair = re.search(r"\b\w+=[\w-]+", message)
        if pair and "--set" in _options_of(error.ctx):
            return f"{message.removesuffix('.')}. Did you mean --set {pair[0]}?"
    return message


def _options_of(context: click.Context) -> list[str]:
    """Return the long names of a command's options."""
    parameters = context.command.get_params(context)
    return [
        max(option.opts, key=len) for option in parameters if isinstance(option, click.Option) and not option.hidden
    ]


def _instead_of_option(name: str, context: click.Context) -> str:
    options = _options_of(context)
    if "--set" in options:
        settings = [setting for setting in declared_settings() if f"--{setting}" not in options]
        intended = nearest(name, [*options, *settings])
        if intended in settings:
            return f"Did you mean --set {intended}=VALUE?"
    return suggestion(name, options)
