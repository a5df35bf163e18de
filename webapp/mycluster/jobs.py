"""The assessment of a cluster, as a job."""

from msgspec import Struct, structs

from engine.model.changes import Fact
from engine.model.outcomes import Refused
from webapp.mycluster.assessment import Assessment, assess
from webapp.mycluster.cluster import Choices, set_up
from webapp.runs.replay import pack
from webapp.server.jobs import Emit, Job


class AssessedCluster(Assessment, frozen=True, kw_only=True):
    """An assessment, the ``cql`` that it's about, and the ``packed`` log of a sandbox with that cluster."""

    cql: str
    packed: str | None


class UnreadableCql(Struct, frozen=True):
    """The facts about a mistake in the CQL, such as its ``line`` and ``column``."""

    problem: dict[str, Fact]


class AssessCluster(Job, frozen=True):
    """Assess a preset or a keyspace. A mistake in the CQL is a ``problem``, so that the page gets its place."""

    choices: Choices
    cql: str | None

    def run(self, emit: Emit) -> AssessedCluster | UnreadableCql:
        try:
            cluster = set_up(self.choices, self.cql)
        except Refused as refused:
            if refused.code != "bad_cql":
                raise
            return UnreadableCql(refused.facts)
        packed = pack(*cluster.sandbox().log())
        return AssessedCluster(**structs.asdict(assess(cluster)), cql=cluster.text, packed=packed)
