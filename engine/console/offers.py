"""Find a line to offer in place of one that the console doesn't know.

The verb decides, so a line that changes something is only offered to someone who has asked for that very change.
"""

import re

READ = "SELECT * FROM shop.orders WHERE name = '%(name)s';"
THREE_COPIES = "ALTER KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 3};"
FULL_REPAIR = "nodetool repair --full shop"
CONNECT = "docker exec -it %(node)s cqlsh"

# Each has the verbs that lead to a line.
_LOOKS = {
    "select": READ,
    "tables databases keyspaces": "DESCRIBE TABLES;",
    "describe desc": "DESCRIBE KEYSPACE shop;",
    "use": "USE shop;",
    "consistency": "CONSISTENCY;",
    "status ps ls stats top inspect logs": "nodetool status shop",
    "getendpoints": "nodetool getendpoints shop orders %(name)s",
    "getmaxhintwindow": "nodetool getmaxhintwindow",
    "statushandoff": "nodetool statushandoff",
    "cqlsh bash": CONNECT,
}
_CHANGES = {
    "insert": "INSERT INTO shop.orders (name, cake) VALUES ('%(name)s', '%(cake)s');",
    "update": "UPDATE shop.orders SET cake = '%(cake)s' WHERE name = '%(name)s';",
    "delete": "DELETE FROM shop.orders WHERE name = '%(name)s';",
    "alter": THREE_COPIES,
    "repair": FULL_REPAIR,
    "enablehandoff": "nodetool enablehandoff",
    "disablehandoff": "nodetool disablehandoff",
    "stop": "docker stop %(node)s",
    "start": "docker start %(node)s",
    "pause": "docker pause %(node)s",
    "unpause": "docker unpause %(node)s",
    "sleep": "sleep 6h",
}
_LEVELS = {level: f"CONSISTENCY {level.upper()};" for level in ("one", "two", "three", "quorum", "all")}
_DEFAULTS = {"name": "ada", "cake": "plum", "node": "n1"}
EXAMPLES = tuple(line % _DEFAULTS for line in (_LOOKS | _CHANGES | _LEVELS).values())

_BEFORE_VERB = re.compile(r"sudo|docker|compose|container|exec|it|n[0-9]|nodetool|set|show")
# With one of these, even "nodetool repair" only looks.
_QUESTION = re.compile(r"\?|\b(?:help|h|show|status|preview|prv|validate|vd|dry)\b")
# With a typo, a shorter word could be another one, such as "top" for "stop".
_TYPO_LENGTH_MIN = 6
_VALUE = re.compile(r"[A-Za-z][A-Za-z0-9_]{0,31}")


def offer_for(text: str) -> str | None:
    """Return a line with the same verb that the console knows, for the same row or node."""
    words = re.findall(r"\w+", text.lower())
    while words and _BEFORE_VERB.fullmatch(words[0]):
        del words[0]
    if not words:
        return None
    may_change = not _QUESTION.search(text.lower())
    offer = _line_for(words[0], _LOOKS)
    if may_change and offer == _LOOKS["consistency"]:
        offer = _line_for(words[-1], _LEVELS) or offer
    elif may_change:
        offer = offer or _change_for(words[0], text)
    return offer and offer % (_DEFAULTS | _details(text))


def _change_for(verb: str, text: str) -> str | None:
    """Return the change with this verb, unless the rest of the line means another one."""
    line = _line_for(verb, _CHANGES)
    if line is None:
        return None
    # "nodetool stop" ends a compaction, and not a node.
    is_other_tool = line.startswith("docker") and "nodetool" in text.lower()
    is_other_option = line == THREE_COPIES and "replica" not in text.lower()
    may_be_other_row = "%(name)s" in line and "name" not in _details(text)
    return None if is_other_tool or is_other_option or may_be_other_row else line


def _line_for(word: str, lines: dict[str, str]) -> str | None:
    return next((line for verbs, line in lines.items() for verb in verbs.split() if _means(word, verb)), None)


def _means(word: str, verb: str) -> bool:
    """Return True if a word is this verb, or has one letter more, less, wrong, or out of place."""
    if len(verb) < _TYPO_LENGTH_MIN or abs(len(word) - len(verb)) > 1:
        return word == verb
    return not _shortened(word).isdisjoint(_shortened(verb))


def _shortened(word: str) -> set[str]:
    """Return a word, and what's left of it without any one of its letters."""
    return {word[:place] + word[place + 1 :] for place in range(len(word) + 1)}


def _details(text: str) -> dict[str, str]:
    """Return the name, cake, and node that a line has, whatever its quotes."""
    pairs = re.findall(r"\b(name|cake) *= *\W?(\w+)", text, re.IGNORECASE)
    if insert := re.search(r"\(([^()]*)\) *values *\(([^()]*)\)", text, re.IGNORECASE):
        pairs += zip(insert[1].split(","), insert[2].split(","), strict=False)
    elif insert := re.search(r"values *\(([^()]*)\)", text, re.IGNORECASE):
        pairs += zip(("name", "cake"), insert[1].split(","), strict=False)
    details = {column.strip().lower(): value[0] for column, quoted in pairs if (value := _VALUE.search(quoted))}
    node = re.search(r"(?<![0-9])[123]\b", text)
    return details | {"node": f"n{node[0]}" if node else _DEFAULTS["node"]}
