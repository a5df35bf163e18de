"""The cluster's notes, with the facts for their sentences (``note.<code>`` in the catalog). Protocols add theirs."""

NOTES: dict[str, tuple[str, ...]] = {
    # Operations, as their clients see them
    "read_siblings": ("client", "operation", "key", "values", "count"),
    "refused": ("client", "operation", "node"),
    "retries": ("client", "operation", "attempt"),
    "requests": ("client", "operation", "node", "key"),
    "copy_ignored": ("node", "client", "operation"),
    "result_ok": ("client", "operation", "key", "value", "counter", "node"),
    "result_empty": ("client", "operation", "key", "node"),
    "result_fail": ("client", "operation", "key", "node", "code"),
    "result_unknown": ("client", "operation", "key", "node"),
    # Nodes and links
    "promoted": ("node",),
    "node_down": ("node",),
    "disk_lost": ("node",),
    "disk_wiped": ("node",),
    "node_up": ("node", "records"),
    "node_frozen": ("node",),
    "node_thawed": ("node", "waiting"),
    "node_slow": ("node", "factor"),
    "node_joins": ("node",),
    "node_joined": ("node", "records"),
    "node_gone": ("node",),
    "client_joins": ("client",),
    "skewed": ("actor", "skew_us"),
    "partitioned": ("groups",),
    "healed": (),
    "link_cut": ("source", "target"),
    "link_faulty": ("source", "target"),
    "link_restored": ("source", "target"),
    # Messages controlled by hand
    "held": ("message", "type", "source", "target"),
    "released": ("message", "type", "source", "target"),
    "dropped": ("message", "type", "source", "target"),
    "duplicated": ("message", "type", "source", "target"),
    "delivered_by_hand": ("message", "type", "source", "target"),
    # A workload
    "workload_runs": ("rate", "percent", "keys"),
    "workload_stops": ("invoked", "skipped"),
    # Settings
    "settings": ("n", "w", "r", "sum"),
    "gossip_runs": ("every_us",),
    "gossip_by_hand": (),
    "timeout_set": ("timeout_us",),
    "latency_set": ("latency",),
    "setting": ("name", "value"),
}
