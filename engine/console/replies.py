"""What Cassandra 5.0.9, its nodetool, and cqlsh print. It's never translated. “…” stands for text that we leave out."""

from collections.abc import Sequence

from engine.console.partitioner import token
from engine.model.changes import OperationState

UNAVAILABLE = (
    "NoHostAvailable: ('Unable to complete the operation against any hosts', {<Host: %(address)s:9042 "
    "datacenter1>: Unavailable('Error from server: code=1000 [Unavailable exception] message=\"Cannot achieve "
    r"""consistency level %(level)s" info={\'consistency\': \'%(level)s\', \'required_replicas\': %(needed)s, """
    r"""\'alive_replicas\': %(up)s}')})"""
)
WRITE_TIMEOUT = (
    "WriteTimeout: Error from server: code=1100 [Coordinator node timed out waiting for replica nodes' "
    "responses] message=\"Operation timed out - received only %(have)s responses.\" info={'consistency': "
    "'%(level)s', 'required_responses': %(needed)s, 'received_responses': %(have)s, 'write_type': 'SIMPLE'}"
)
READ_TIMEOUT = (
    "ReadTimeout: Error from server: code=1200 [Coordinator node timed out waiting for replica nodes' "
    "responses] message=\"Operation timed out - received only %(have)s responses.\" info={'consistency': "
    "'%(level)s', 'required_responses': %(needed)s, 'received_responses': %(have)s}"
)
NO_KEYSPACE = (
    'InvalidRequest: Error from server: code=2200 [Invalid query] message="No keyspace has been specified. USE '
    'a keyspace, or explicitly specify keyspace.tablename"'
)
NO_KEYSPACE_TO_DESCRIBE = "No keyspace specified and no current keyspace"
READ_AT_ANY = (
    'InvalidRequest: Error from server: code=2200 [Invalid query] message="ANY ConsistencyLevel is only '
    'supported for writes"'
)
NO_SUCH_KEYSPACE = "'orders' not found in keyspaces"
KEYSPACES = (
    "shop    system_auth         system_schema  system_views\n"
    "system  system_distributed  system_traces  system_virtual_schema"
)
TABLES = "orders"
ALL_TABLES = "Keyspace shop\n-------------\norders\n\nKeyspace system\n…"
LEVEL = "Current consistency level is %s."
LEVEL_SET = "Consistency level set to %s."
TABLE = (
    "CREATE TABLE shop.orders (\n"
    "    name text PRIMARY KEY,\n"
    "    cake text\n"
    ") WITH additional_write_policy = '99p'\n"
    "    AND allow_auto_snapshot = true\n"
    "    AND bloom_filter_fp_chance = 0.01\n"
    "    AND caching = {'keys': 'ALL', 'rows_per_partition': 'NONE'}\n"
    "    AND cdc = false\n"
    "    AND comment = ''\n"
    "    AND compaction = {'class': 'org.apache.cassandra.db.compaction.SizeTieredCompactionStrategy', "
    "'max_threshold': '32', 'min_threshold': '4'}\n"
    "    AND compression = {'chunk_length_in_kb': '16', 'class': "
    "'org.apache.cassandra.io.compress.LZ4Compressor'}\n"
    "    AND memtable = 'default'\n"
    "    AND crc_check_chance = 1.0\n"
    "    AND default_time_to_live = 0\n"
    "    AND extensions = {}\n"
    "    AND gc_grace_seconds = 864000\n"
    "    AND incremental_backups = true\n"
    "    AND max_index_interval = 2048\n"
    "    AND memtable_flush_period_in_ms = 0\n"
    "    AND min_index_interval = 128\n"
    "    AND read_repair = 'BLOCKING'\n"
    "    AND speculative_retry = '99p';"
)
MORE_COPIES = (
    "Warnings :\nWhen increasing replication factor you need to run a full (-full) repair to distribute the data."
)
STATUS = (
    "Datacenter: datacenter1\n"
    "=======================\n"
    "Status=Up/Down\n"
    "|/ State=Normal/Leaving/Joining/Moving\n"
    "--  Address    Load  Tokens  Owns (effective)  Host ID  Rack"
)
REPAIR = "… Starting repair command …\n… Repair completed successfully\n…"
REPAIR_FAILED = "… Starting repair command …\n… failed with error Endpoint not alive: %s\n…"
HANDOFF = "Hinted handoff is %srunning"
WINDOW = "Current max hint window: %s ms"
CONNECTED = "…Connected to Test Cluster at %s:9042…"
ALTER_WHILE_DOWN = (
    "ConfigurationException: Cannot alter RF while some endpoints are not in normal state (no range movements): [%s]"
)
KEYSPACE = (
    "CREATE KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': '%s'}  AND "
    "durable_writes = true;\n\n"
) + TABLE


def address(node: str) -> str:
    """Return a node's address for a reply. Nothing connects to it."""
    return node.replace("n", "127.0.0.")


def endpoint(down: Sequence[str]) -> str:
    """Return how an error names the nodes that are down. If there are several, their order depends on a hash."""
    return f"/{address(down[0])}:7000" if len(down) == 1 else "…"


def status(nodes: Sequence[str], down: Sequence[str], copies: int) -> str:
    # With fewer copies, a node's share depends on its random tokens.
    share = "100.0%" if copies == len(nodes) else "…"
    lines = [STATUS]
    for node in nodes:
        state = "DN" if node in down else "UN"
        lines.append(f"{state}  {address(node)}  …     16      {share:16}  …        rack1")
    return "\n".join(lines)


def rows(columns: Sequence[str], reads: Sequence[OperationState]) -> str:
    """Return the table with a row for each read that has found a cake."""
    found = []
    for read in sorted(reads, key=lambda read: token(read.key)):
        if read.value and read.version:
            cells = {"name": read.key, "cake": read.value, "writetime(cake)": str(read.version.counter)}
            found.append([cells[column] for column in columns])
    widths = [max(map(len, texts)) for texts in zip(columns, *found, strict=True)]
    head = " " + " | ".join(map(str.ljust, columns, widths, strict=True)).rstrip()
    rule = "+".join("-" * (width + 2) for width in widths)
    body = [" " + " | ".join(map(str.rjust, row, widths, strict=True)) for row in found]
    return "\n".join([head, rule, *body, "", f"({len(found)} rows)"])
