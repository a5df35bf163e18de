"""Say what was probably meant by an unknown name, in Python and on the command line."""

from collections.abc import Iterable
from difflib import get_close_matches

# More choices than this are only listed if there's nothing to suggest.
_CHOICES_LISTED = 12
_SIMILARITY_MIN = 0.7
_TYPO_SIMILARITY = 0.85

# These look like one of our names, but mean something else.
_NOT_TYPOS = ("speed",)

# What other databases and libraries call our arguments and their values.
_SYNONYMS = {
    "n": (
        "nodes",
        "replicas",
        "replication",
        "replication factor",
        "rf",
        "n val",
        "copies",
        "num replicas",
        "n replicas",
        "replica count",
    ),
    "w": ("write quorum", "acks", "quorum"),
    "r": ("read quorum",),
    "nodes": ("n nodes", "num nodes", "node count", "cluster size", "size", "servers"),
    "clients": ("n clients", "num clients", "concurrency"),
    "seed": ("random state", "random seed", "rng"),
    "level": ("consistency", "consistency level", "cl"),
    "write_level": ("consistency", "consistency level", "cl", "write consistency", "write cl"),
    "read_level": ("read consistency", "read cl"),
    "strategy": ("protocol", "mode", "leader", "algorithm"),
    "client": ("leaderless", "dynamo"),
    "versions": ("vector clocks", "version vectors", "lww", "conflict resolution"),
    "linearizability": ("strong", "strong consistency", "atomic"),
    "fresh_reads": ("stale read", "stale reads"),
    "expected": ("old", "old value", "compare"),
    "no_lost_writes": ("durability", "durable"),
    "convergence": ("eventual", "eventual consistency"),
    "sloppy": ("hinted handoff", "hints"),
    "gossip_every_us": ("gossip", "anti entropy", "gossip interval"),
    "latency": ("delay", "latency ms", "profile"),
    "guarantee": ("model", "consistency", "property"),
    "faults_max": ("max faults",),
    "runs_max": ("max runs", "runs"),
    "via": ("node", "coordinator"),
    "loss": ("drop", "drop rate", "p", "probability"),
    "read_share": ("reads", "read ratio", "read fraction", "write ratio", "write share"),
}


def nearest(name: object, choices: Iterable[str]) -> str | None:
    """Return the choice that was probably meant, or None. Case, hyphens, and underscores don't count."""
    by_words = {_words(choice): choice for choice in choices}
    words = _words(str(name))
    if same := _same(str(name), by_words.values()):
        return same
    if words in _NOT_TYPOS:
        return None
    related = [other for other in by_words if _are_related(words, other)]
    matches = get_close_matches(words, related, 1, 0) or get_close_matches(words, by_words, 1, _SIMILARITY_MIN)
    return by_words[matches[0]] if matches else None


def _same(name: str, choices: Iterable[str]) -> str | None:
    """Return the choice of which a name is another spelling, a synonym, or a small typo."""
    by_words = {_words(choice): choice for choice in choices}
    words = _words(name)
    if words in by_words or words in _NOT_TYPOS:
        return by_words.get(words)
    for choice in by_words.values():
        # The stage calls client A Ada.
        is_initial = choice.isupper() and choice == name[:1]
        if is_initial or words in _SYNONYMS.get(_words(choice).replace(" ", "_"), ()):
            return choice
    typos = get_close_matches(words, by_words, 1, _TYPO_SIMILARITY)
    return by_words[typos[0]] if typos else None


def suggestion(name: object, choices: Iterable[str]) -> str:
    """Return sentences such as "Did you mean async? Choose from off, async, blocking."."""
    choices = list(choices)
    listed = f"Choose from {', '.join(choices)}."
    question = did_you_mean(name, choices)
    if not question:
        return listed
    return f"{question} {listed}" if 1 < len(choices) <= _CHOICES_LISTED else question


def did_you_mean(name: object, choices: Iterable[str]) -> str:
    """Return a question such as "Did you mean async?", or "" if no choice is near."""
    intended = nearest(name, choices)
    return f"Did you mean {intended}?" if intended else ""


def _words(name: str) -> str:
    return name.casefold().replace("-", " ").replace("_", " ").strip()


def _are_related(words: str, others: str) -> bool:
    """Return True if one name is a part of the other, as timeout is of timeout_us, and rows is of get_rows."""
    return f" {words} " in f" {others} " or f" {others} " in f" {words} "
