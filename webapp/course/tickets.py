"""The tickets of "You're on call". Each setup, evidence, fix, and drill is a list of lines for the console.

They work on a real cluster, too, because no result depends on the tokens, or on which replica is asked. All start with
three copies of Ada's order for apple, and a new cqlsh on n1.
"""

from typing import Literal, NamedTuple, TypeAlias

Symptom: TypeAlias = Literal["errors", "stale"]
Cause: TypeAlias = Literal["all", "two", "down", "one", "unrepaired", "milliseconds"]

QUORUM = "CONSISTENCY QUORUM;"
ALL = "CONSISTENCY ALL;"
REPAIR = "nodetool repair --full shop"
NO_HINTS = "nodetool disablehandoff"
HINTS = "nodetool enablehandoff"

GUEST = "guest"
"""A customer whom no ticket names. They stand for all the rows that no one can fix by hand."""


class Ticket(NamedTuple):
    """A fault. The replies to the lines of its ``evidence`` contain its ``clues``, in this order.

    Attributes:
        level: The consistency level after the setup.
        restarts: The order in which the drill restarts the nodes. In another, the drill could fix the fault itself.
    """

    cause: Cause
    symptom: Symptom
    setup: list[str]
    evidence: list[str]
    clues: list[str]
    fix: list[str]
    level: str = "QUORUM"
    restarts: tuple[str, ...] = ("n3", "n2", "n1")


class DrillLine(NamedTuple):
    """A line of the drill. If it has a ``cake``, it must succeed in reading or writing that."""

    text: str
    cake: str | None = None


def read(name: str, columns: str = "cake") -> str:
    return f"SELECT {columns} FROM shop.orders WHERE name = '{name}';"


def write(name: str, cake: str, timestamp: int | None = None) -> str:
    using = f" USING TIMESTAMP {timestamp}" if timestamp else ""
    return f"UPDATE shop.orders{using} SET cake = '{cake}' WHERE name = '{name}';"


def alter(copies: int) -> str:
    return f"ALTER KEYSPACE shop WITH replication = {{'class': 'NetworkTopologyStrategy', 'datacenter1': {copies}}};"


def connect(node: str) -> str:
    return f"docker exec -it {node} cqlsh"


def tickets(guest: str = GUEST) -> list[Ticket]:
    """Return all tickets. In each, an import has set three orders to plum, without an error."""
    names = ("ada", "ben", guest)
    orders = [write(name, "plum") for name in names]
    # Our n1 doesn't ask n2 for Ada's row, so a first read at QUORUM doesn't repair the evidence.
    orders_on_n2 = [connect("n2"), NO_HINTS, "docker stop n1 n3", *orders, "docker start n1 n3", HINTS]

    def down(node: str, restarts: tuple[str, ...]) -> Ticket:
        return Ticket(
            "down",
            "errors",
            setup=[QUORUM, *orders, f"docker stop {node}"],
            evidence=["nodetool status shop"],
            clues=["DN "],
            fix=[f"docker start {node}"],
            restarts=restarts,
        )

    return [
        Ticket(
            "all",
            "errors",
            setup=[ALL, *orders],
            evidence=["CONSISTENCY;"],
            clues=["is ALL"],
            fix=[QUORUM],
            level="ALL",
        ),
        Ticket(
            "two",
            "errors",
            setup=[alter(2), QUORUM, *orders],
            evidence=["DESCRIBE KEYSPACE shop;"],
            clues=["'datacenter1': '2'"],
            fix=[alter(3), REPAIR],
        ),
        down("n2", restarts=("n3", "n2", "n1")),
        down("n3", restarts=("n2", "n3", "n1")),
        Ticket(
            "one",
            "stale",
            setup=[NO_HINTS, "docker stop n3", *orders, "docker start n3", HINTS],
            evidence=["CONSISTENCY;"],
            clues=["is ONE"],
            fix=[QUORUM, REPAIR],
            level="ONE",
        ),
        Ticket(
            "unrepaired",
            "stale",
            setup=[*orders_on_n2, connect("n1"), QUORUM],
            evidence=["docker stop n2", read("ada"), "docker start n2", ALL, read("ada"), QUORUM],
            clues=["apple", "plum"],
            fix=[REPAIR],
            restarts=("n2", "n3", "n1"),
        ),
        Ticket(
            "milliseconds",
            "stale",
            setup=[QUORUM, *(write(name, "plum", timestamp=1_798_794_060_000) for name in names)],
            evidence=[read(name, "cake, WRITETIME(cake)") for name in ("ada", "ben")],
            clues=["apple", "1798794060000\n"],
            fix=[write("ada", "plum")],
        ),
    ]


def drill(ticket: Ticket, level: str = "QUORUM", guest: str = GUEST) -> list[DrillLine]:
    """Return the drill for an app with this consistency level. It ends at the first line that goes wrong.

    Each read has to ask all nodes that are up, so the snitch has no choice.
    """

    def app_on(node: str) -> list[DrillLine]:
        return [DrillLine(connect(node)), DrillLine(f"CONSISTENCY {level};")]

    lines: list[DrillLine] = []
    if level in ("ONE", "LOCAL_ONE"):
        # With two nodes up, such a read could be lucky. So leave only the one that has missed a write.
        lines += [DrillLine("docker stop n3"), *app_on("n1"), DrillLine(NO_HINTS)]
        lines.append(DrillLine(write("ada", "fig"), "fig"))
        lines += map(DrillLine, ("docker start n3", "docker stop n1", "docker stop n2"))
        return [*lines, *app_on("n3"), DrillLine(read("ada"), "fig")]

    for node in ticket.restarts:
        host = "n2" if node == "n1" else "n1"
        lines += [DrillLine(f"docker stop {node}"), *app_on(host)]
        lines += [DrillLine(read(name), "plum") for name in ("ada", "ben", guest)]
        lines += [DrillLine(write("ada", "fig"), "fig"), DrillLine(read("ada"), "fig")]
        lines += [DrillLine(write("ada", "plum"), "plum"), DrillLine(f"docker start {node}")]
    return lines
