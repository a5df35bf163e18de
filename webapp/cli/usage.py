"""Say what's wrong with a command line, and what to write instead. It's only imported after a mistake."""

import re

import click

from engine import SCENARIOS
from engine.cluster import declared_settings
from engine.model.spelling import nearest, suggestion


def usage_sentence(error: click.ClickException) -> str:
    """Return Click's error as one line."""
    message = " ".join(error.format_message().split())
    if not isinstance(error, click.UsageError) or error.ctx is None:
        return message
    context = error.ctx
    match error:
        case click.exceptions.NoSuchCommand():
            return f"Unknown command {error.command_name!r}. {_instead_of_command(error.command_name, context)}"
        case click.NoSuchOption():
            return f"Unknown option {error.option_name}. {_instead_of_option(error.option_name, context)}"
        case click.BadParameter(param=click.Option() as option):
            return f"{max(option.opts, key=len)}: {_reason_for(option, error.message)}"
        case click.BadParameter() if not isinstance(error, click.MissingParameter):
            return message

    # An argument is missing, or there's one too many.
    pair = re.search(r"\b\w+=[\w-]+", message)
    if pair and "--set" in _options_of(context):
        return f"{message.removesuffix('.')}. Did you mean --set {pair[0]}?"
    usage = " ".join([context.command_path, *context.command.collect_usage_pieces(context)])
    return f"{message.removesuffix('.')}. Write: {usage}. The options are {', '.join(_options_of(context))}."


def _reason_for(option: click.Option, message: str) -> str:
    """Say what's wrong with an option's value. Click would speak of a "float range"."""
    match option.type:
        case click.IntRange() | click.FloatRange() as numbers:
            kind = "a whole number" if isinstance(numbers, click.IntRange) else "a number"
            limits = (
                f"of at least {numbers.min}" if numbers.max is None else f"from {numbers.min} to {int(numbers.max):,}"
            )
            return f"Expected {kind} {limits}."
        case click.Choice() if option.multiple:
            return f"{message} For several, repeat the option."
    return message


def _instead_of_command(name: str, context: click.Context) -> str:
    if name in SCENARIOS:
        return f"Did you mean run {name}?"
    # People also write `help` for --help.
    if option := nearest(name, _options_of(context)):
        return f"Did you mean {option}?"
    assert isinstance(context.command, click.Group)
    return suggestion(name, context.command.list_commands(context))


def _options_of(context: click.Context) -> list[str]:
    """Return the long names of a command's options."""
    parameters = context.command.get_params(context)
    return [
        max(option.opts, key=len) for option in parameters if isinstance(option, click.Option) and not option.hidden
    ]


def _instead_of_option(name: str, context: click.Context) -> str:
    options = _options_of(context)
    if name in ("--svg", "--png", "--gif"):
        command = "add" if "--output" in options else "write: quorumscope run SCENARIO|LOG"
        return f"For an image of a run, {command} -o run.{name.removeprefix('--')}"
    if options == ["--help"]:
        return "This command has no options. To see what it does, add --help."
    if "--set" in options:
        settings = [setting for setting in declared_settings() if f"--{setting}" not in options]
        intended = nearest(name, [*options, *settings])
        if intended in settings:
            return f"Did you mean --set {intended}=VALUE?"
    return suggestion(name, options)
