"""What helps against a ⚠ in a real database: only the settings that it has, in its own words, or why none does.

These fixes are for an empty cluster. We give no steps for one that has data.

Sources: the documentation of Cassandra (“Read repair”, “Tombstones”), ScyllaDB (“Tombstones GC options”), and Riak KV
(“Replication properties”), and DeCandia et al. 2007, section 4.
"""

from typing import Any, Literal, TypeAlias

from msgspec import structs

from engine.checks.guarantees import Fix, fixes
from engine.model.changes import ClusterState
from engine.model.guarantees import Guarantee
from engine.model.sentence import Sentence
from engine.scenarios.presets import PRESETS

Database: TypeAlias = Literal["cassandra", "scylladb", "riak", "dynamo"]

_CQL = {
    "n": "replication_factor = {n}",
    "write_level": "write CL = {write_level}",
    "read_level": "read CL = {read_level}",
    "serial_level": "serial CL = {serial_level}",
}
# How each database spells a change of a setting, or a change to one value of it.
_SPELLINGS: dict[Database, dict[str | tuple[str, Any], str]] = {
    "cassandra": {**_CQL, ("read_repair", "blocking"): "read_repair = 'BLOCKING'"},
    "scylladb": {
        **_CQL,
        ("tombstone_gc", "repair"): "tombstone_gc = {{'mode': 'repair'}}",
        ("tombstone_gc", "never"): "tombstone_gc = {{'mode': 'disabled'}}",
    },
    "riak": {"n": "n_val = {n}", "w": "w = {w}", "r": "r = {r}", ("sloppy", False): "pw = {w}, pr = {r}"},
    "dynamo": {"n": "N = {n}", "w": "W = {w}", "r": "R = {r}"},
}
# The guarantees that a wrong clock breaks.
_NEED_CLOCKS = ("linearizability", "read_your_writes", "fresh_reads", "no_lost_writes")
# The fewest copies with which a majority can spare one.
_ENOUGH_COPIES = 3


def database_of(scenario: str, settings: ClusterState) -> Database | None:
    """Return the database that a cluster stands for, or None if its settings match none.

    Args:
        scenario: The name of its scenario, such as riak, or my-riak in a run that 3.x saved. Only Cassandra is
            recognized without it.
    """
    database: Database = next((name for name in _SPELLINGS if name == scenario.removeprefix("my-")), "cassandra")
    preset = PRESETS[database].settings
    has_its_protocol = settings.strategy == preset.strategy and settings.versions == preset.versions
    return database if has_its_protocol and settings.datatype == "register" else None


def fixes_in(database: Database, guarantee: Guarantee, settings: ClusterState) -> list[Fix]:
    """Return the fixes that a database has, the best first. No setting corrects a clock, so they assume right ones."""
    if settings.versions == "clock" and guarantee in _NEED_CLOCKS:
        settings = structs.replace(settings, versions="counter")
    candidates = fixes(guarantee, settings)
    already_holds = any(not fix.settings for fix in candidates)
    return [] if already_holds else [fix for fix in candidates if _has(database, fix, settings)]


def _has(database: Database, fix: Fix, settings: ClusterState) -> bool:
    # With a single copy, ScyllaDB rejects this mode, or purges immediately (scylladb/scylladb#22945).
    if fix.settings.get("tombstone_gc") == "repair" and fix.settings.get("n", settings.n) == 1:
        return False
    has_settings = all(_spelling(database, name, value) for name, value in fix.settings.items())
    return has_settings and _has_read_level(database, fix.settings.get("read_level"))


def _has_read_level(database: str, level: str | None) -> bool:
    """Return False for EACH_QUORUM in ScyllaDB, which only has it for writes (scylladb/scylladb#1117)."""
    return (database, level) != ("scylladb", "EACH_QUORUM")


def _spelling(database: Database, name: str, value: object) -> str:
    spellings = _SPELLINGS[database]
    return spellings.get(name) or spellings.get((name, value), "")


def in_own_words(database: Database, fix: Fix, settings: ClusterState) -> str:
    """Return a fix as the database spells it, such as "pw = 2, pr = 2"."""
    fixed = structs.asdict(settings) | fix.settings
    return ", ".join(_spelling(database, name, value).format_map(fixed) for name, value in fix.settings.items())


def remedies(database: Database, guarantee: Guarantee, settings: ClusterState) -> list[Sentence]:
    """Return why the database's settings may not be enough for a guarantee."""
    uses_cql = settings.versions == "clock"
    if uses_cql and guarantee == "linearizability":
        code = "transactions"
    elif uses_cql and guarantee in _NEED_CLOCKS:
        code = "clocks"
    elif database == "cassandra" and guarantee == "stays_deleted":
        code = "repairs"
    elif uses_cql and guarantee == "availability" and _has_few_copies(settings):
        code = "copies"
    elif not uses_cql and (guarantee == "linearizability" or not fixes_in(database, guarantee, settings)):
        code = "application"
    else:
        return []
    return [Sentence(f"guarantees.remedy.{code}")]


def _has_few_copies(settings: ClusterState) -> bool:
    copies = [datacenter.n for datacenter in settings.datacenters] or [settings.n]
    return min(copies) < _ENOUGH_COPIES
