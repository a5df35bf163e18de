"""What can go wrong with these settings: the guarantees card, its counterexamples, and the search."""

from msgspec import structs

from engine.changes import ClusterState
from engine.checks.promises import PromiseName, promises, replies
from engine.cluster.configuration import check_settings
from engine.settings import Count, Settings
from webapp import jobs
from webapp.api.routing import ApiCall, Arguments, JobStream, posted_job


class ClusterArguments(Settings, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """A cluster's settings. By default, it has n nodes."""

    nodes: Count | None = None


class CounterexampleArguments(ClusterArguments, frozen=True, kw_only=True):
    promise: PromiseName


def guarantees(_call: ApiCall, asked: ClusterArguments) -> dict[str, object]:
    """Return the rows of the card, and how many replies a read waits for."""
    settings = _checked(asked)
    return {"promises": list(promises(settings).values()), "replies": replies(settings)}


def counterexample(_call: ApiCall, asked: CounterexampleArguments) -> JobStream:
    """Stream the search for a run that breaks one promise of the card."""
    job = jobs.BreakPromise(asked.promise, _checked(asked))
    return JobStream(lambda: job)


def search(call: ApiCall, _asked: Arguments) -> JobStream:
    """Stream the search that the request body describes."""
    return posted_job(call, jobs.FindCounterexample)


def _checked(asked: ClusterArguments) -> ClusterState:
    fields = {name: value for name, value in structs.asdict(asked).items() if name in Settings.__struct_fields__}
    settings = ClusterState(nodes=asked.nodes or asked.n, overlap=asked.w + asked.r > asked.n, **fields)
    check_settings(settings)
    return settings
