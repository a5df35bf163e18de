"""Assess a preset or a keyspace."""

from typing import Any, get_args, get_type_hints

from engine.model.outcomes import Refused
from engine.model.spelling import nearest
from quorumscope._errors import check_keywords, explained
from webapp.arguments import checked, checked_fields
from webapp.mycluster import assessment
from webapp.mycluster.assessment import Assessment
from webapp.mycluster.cluster import Choices, set_up


@explained('qs.assess(preset="cassandra", write_level="ONE")')
def assess(keyspace: str | None = None, **choices: Any) -> Assessment:
    """Return a cluster's guarantees, the failures that it survives, and what its operations cost.

    Args:
        keyspace: A keyspace and its tables in CQL, as from ``DESCRIBE``, and the output of ``nodetool status``.
            Either can be missing. Without both, the cluster is the preset's.
        choices: ``preset`` (essay, dynamo, riak, scylladb, or by default cassandra), ``write_level`` and ``read_level``
            (by default QUORUM), ``nodes`` and ``zones`` per data center (by default unknown), ``distance_ms`` between
            them (one way, by default 40), and the client's ``datacenter`` (by default the first).

    Raises:
        Refused: An argument is invalid ("invalid", "unknown_level", or "unknown_datacenter"), or the arguments don't
            fit together ("level_too_high", "no_each_quorum", "fewer_nodes_than_copies", "fewer_zones_than_listed",
            "cluster_too_large", "too_many_datacenters", or "no_keyspaces"). For a mistake in the
            text ("bad_cql"), the facts have its ``line`` and ``column``.

    Example:
        With a single copy, one node that is down stops reads and writes, even at ONE.

        >>> import quorumscope as qs
        >>> cql = "CREATE KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', 'us': 1};"
        >>> failure = qs.assess(cql, write_level="ONE", read_level="ONE").failures[0]
        >>> failure.kind, failure.reads, failure.writes
        ('node', 'no', 'no')
    """
    keyspace = checked("keyspace", keyspace, str | None)
    is_one_word = keyspace is not None and keyspace.isalpha()
    if is_one_word and (preset := nearest(keyspace, get_args(get_type_hints(Choices)["preset"]))):
        raise Refused("invalid", "keyspace", reason=f'Expected CQL. For the preset, write qs.assess(preset="{preset}")')
    check_keywords(choices, Choices.__struct_fields__, "argument")
    return assessment.assess(set_up(checked_fields(Choices(**choices)), keyspace))
