"""``quorumscope staleness``: predict how stale reads from partial quorums are (PBS)."""

import math

import click
import msgspec

from engine.kernel.latency import PROFILES
from engine.model.commands import Configure
from engine.model.outcomes import Refused
from engine.model.settings import named
from engine.pbs import Distance
from engine.pbs import staleness as measure
from webapp.cli.console import ProgressBar, fail, json_option
from webapp.cli.options import refusal_of_option, seed_option, takes_settings


@click.command(epilog=f"The latency profiles are {', '.join(PROFILES)}.")
@takes_settings
@click.option("--trials", type=int, default=100_000, show_default=True, help="How many writes to simulate.")
@click.option(
    "--at", metavar="MS,MS,...", default="0,10", show_default=True, help="When to read, in ms after the commit."
)
@seed_option
@json_option
def staleness(settings: Configure, nodes: int | None, trials: int, at: str, seed: int | None, as_json: bool) -> None:
    """Measure how often reads are stale.

    This also shows how long reads and writes take. The model is WARS (Bailis et al., VLDB 2012). Each trial is a
    write, followed by a read, and both go to all n replicas. Each message takes a random time from the latency
    profile. The write is committed after w acknowledgments. The read returns the highest of the first r replies.

    \b
      consistent_at    the probability that a read sees the write, if it starts this long after the commit
      margin           the margin of error of each of these probabilities, at 99% confidence
      t_visibility_ms  the time after the commit when this probability reaches 0.999 (0: always)
      read_ms          the 99.9th percentile of the latency of reads
      write_ms         the 99.9th percentile of the latency of writes
      k_staleness      the probability that a read returns one of the last k versions, ignoring latencies

    With r + w > n, every read sees the latest write. With less, this shows how often and how soon it does. The
    times rest on the slowest 0.1% of the trials, so they're rough. For a second digit, use a million trials.

    This example has the default settings:

    \b
      quorumscope staleness --latency LNKD-DISK --n 3 --w 1 --r 1 --at 0,5,10,50
    """
    if unused := [name for name in named(settings) if name not in ("n", "w", "r", "latency", "distance_us")]:
        fail(f"--set {unused[0]}: The model only has the settings n, w, r, latency, and distance_us.")
    profile = settings.latency or "LNKD-DISK"
    n = settings.n or nodes or 3
    w = settings.w or 1
    r = settings.r or 1
    if nodes and nodes < n:
        fail(f"--nodes: n = {n} needs at least {n} nodes.")
    seed = 1 if seed is None else seed
    distance = Distance(settings.distance_us or 0, nodes or n)

    texts = [text.strip() for text in at.split(",")]
    try:
        times = [float(text) for text in texts]
    except ValueError:
        fail(f"--at {at!r}: expected numbers of milliseconds, separated by commas")
    try:
        with ProgressBar("Trials", trials) as progress:
            result = measure(
                profile,
                n=n,
                r=r,
                w=w,
                trials=trials,
                seed=seed,
                at_ms=times,
                distance=distance,
                progress=progress.advance,
            )
    except Refused as refused:
        field = {"at_ms": "at", "profile": "latency"}.get(refused.field or "", refused.field)
        fail(refusal_of_option(Refused(refused.code, field, **refused.facts)))
    # As given: "10.0" stays "10.0".
    shares = {text: result.consistent_at[str(time)] for text, time in zip(texts, times, strict=True)}
    margins = {text: result.margin[str(time)] for text, time in zip(texts, times, strict=True)}
    if as_json:
        fields = ("t_visibility_ms", "read_ms", "write_ms", "k_staleness", "trials")
        others = {name: getattr(result, name) for name in fields}
        click.echo(msgspec.json.encode({"consistent_at": shares, "margin": margins} | others))
        return
    click.echo(f"{profile}, n = {n}, r = {r}, w = {w}, {trials:,} trials")
    for text, share in shares.items():
        click.echo(f"  a read {text} ms after the commit sees the write: {share:.5f} (± {margins[text]:.5f})")
    visible_ms = _ms(result.t_visibility_ms)
    click.echo(f"  99.9% of reads see the write if they start about {visible_ms} ms after the commit")
    click.echo(f"  99.9% of reads end within about {_ms(result.read_ms)} ms, and of writes {_ms(result.write_ms)} ms")
    within = ", ".join(f"{share:.4f} (k = {k})" for k, share in list(result.k_staleness.items())[:5])
    click.echo(f"  ignoring latencies, a read returns one of the last k versions with probability {within}")


def _ms(value: float) -> str:
    return f"{value:.2f}" if math.isfinite(value) else "?"
