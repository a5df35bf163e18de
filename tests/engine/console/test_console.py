"""What the console does beyond the recordings: lines that it doesn't run, its limits, and other commands."""

import random
import re
import string
from contextlib import suppress
from typing import Any

import msgspec
import pytest
from hypothesis import given
from hypothesis import strategies as st

import quorumscope as qs
from engine import SCENARIOS, Refused, Simulation
from engine.checks.monitored import MonitoredCluster
from engine.cluster.client import PENDING_MAX
from engine.console import EPOCH_US
from engine.console.offers import EXAMPLES, THREE_COPIES
from engine.console.partitioner import token
from engine.model.changes import Change, ConsoleState, LineState, NoteState
from engine.model.commands import EnterLine
from engine.model.goals import Goal, problems
from engine.model.scenario import timed
from engine.model.units import MS, SECOND
from webapp.i18n.catalog import sentence

CONSOLE = SCENARIOS["console"]
ONE_COPY = THREE_COPIES.replace("3", "1")
READ = "SELECT * FROM shop.orders WHERE name = 'ada';"
SCAN = "SELECT * FROM shop.orders;"
REPAIR = "nodetool repair --full shop"


def write(cake: str = "plum", name: str = "ada") -> str:
    return f"UPDATE shop.orders SET cake = '{cake}' WHERE name = '{name}';"


def after(*texts: str) -> Simulation:
    sim = Simulation(CONSOLE, 1)
    sim.finish_lines()
    for text in texts:
        assert sim.enter(text).shape != "not_run", text
    # In the moment of an answer, the next line would have to wait.
    sim.run_until(sim.now_us + 1)
    sim.take_changes()
    return sim


def lines_in(changes: list[Change]) -> list[LineState]:
    return [change.fields for change in changes if isinstance(change.fields, LineState)]


def assert_only_the_transcript_changed(sim: Simulation, line: LineState) -> None:
    assert (line.shape, line.reply, line.outcome, line.node) == ("not_run", "", None, None)
    assert {change.kind for change in sim.take_changes()} == {"line"}
    assert line.began_us == sim.now_us
    assert sentence(f"console.note.{line.note}", line.facts).endswith(".")


NOT_RUN = [
    ("unknown", ""),
    ("unknown", "NODETOOL status"),
    ("unknown", "nodetool status;"),
    ("unknown", "docker stop n2 n2"),
    ("unknown", "sleep 1\N{ARABIC-INDIC DIGIT ONE}"),
    ("help", "help"),
    ("tracing", "tracing on"),
    ("feature", "nodetool ring"),
    ("other_repair", "nodetool repair -pr"),
    ("incremental", "nodetool repair", THREE_COPIES.replace("3", "2"), THREE_COPIES, "nodetool repair shop"),
    ("one_statement", "USE shop; USE shop;"),
    ("one_table", READ.replace("*", "cake, cake")),
    ("one_table", READ.replace("*", "ca\N{KELVIN SIGN}e")),
    ("one_table", READ.replace("'ada'", "$0")),
    ("one_table", "select nonsense"),
    ("quotes", READ.replace("'ada'", "'ada")),
    ("characters", "USE\tshop;"),
    ("characters", "USE\N{NO-BREAK SPACE}shop;"),
    ("comment", "ada@cqlsh> USE shop;"),
    ("comment", "USE -- shop;"),
    ("comment", "USE shop; -- /*"),
    ("too_long", "USE shop;".ljust(301)),
    *(("limits", write(cake)) for cake in ("", "a\\b", "李子", "∅", "/* a */", "a" * 65)),
    ("limits", READ.replace("ada", "")),
    ("limits", write(name="a" * 33)),
    ("limits", write().replace("SET", f"USING TIMESTAMP {2**53} SET")),
    ("replication", THREE_COPIES.replace("3", "4")),
    ("replication", THREE_COPIES.replace("class", "CLASS")),
    ("too_many_rows", *(write(name=f"guest{number}") for number in range(10))),
    ("scan", write(name="o''neil"), ONE_COPY, SCAN),
    ("scan", ONE_COPY, SCAN),
    ("scan", "docker pause n2", SCAN),
    ("one_copy", ONE_COPY, REPAIR),
    ("frozen", "docker pause n2", REPAIR),
    ("frozen", "docker pause n2", ONE_COPY),
    ("frozen", "docker pause n2", "nodetool disablehandoff", write()),
    ("detector", "docker pause n2", "sleep 20", READ),
    ("detector", "docker stop n3", "docker pause n2", "docker start n3", "nodetool status"),
    ("host_down", "docker pause n1 n2 n3", READ),
    ("host_down", "docker pause n1", READ),
    ("disconnected", "docker stop n1", "docker start n1", READ),
    ("disconnected", "docker pause n1", "sleep 90", "docker unpause n1", READ),
    ("no_effect", "docker stop n3", "docker stop n2 n3"),
    ("too_late", "sleep 80h", "sleep 80h", "sleep 80h"),
]


@pytest.mark.parametrize("case", NOT_RUN, ids=lambda case: case[0])
def test_a_line_in_doubt_is_not_run(case: tuple[str, ...]) -> None:
    note, *earlier, text = case
    sim = after(*earlier)
    line = sim.enter(text)
    assert line.note == note
    assert_only_the_transcript_changed(sim, line)
    if line.offer:
        assert sim.enter(line.offer).outcome == "ok"


@pytest.mark.parametrize(
    ("text", "offer"),
    [
        ("CONSISTENCY QUOROM;", "CONSISTENCY QUORUM;"),
        ("SET CONSISTENCY ONE;", "CONSISTENCY ONE;"),
        ("CONSISTENCY LEVEL;", "CONSISTENCY;"),
        ("SELCT * FROM orders;", READ),
        ('SELECT cake FROM orders WHERE name = "ben";', READ.replace("ada", "ben")),
        ("udpate orders set cake = fig where name = ‘Ben’;", write("fig", "Ben")),
        (
            'INSERT INTO orders (cake, name) VALUES ("fig", "ben");',
            "INSERT INTO shop.orders (name, cake) VALUES ('ben', 'fig');",
        ),
        ("SHOW TABLES;", "DESCRIBE TABLES;"),
        ("cqlsh", "docker exec -it n1 cqlsh"),
        ("docker exec n2 cqlsh", "docker exec -it n2 cqlsh"),
        ("docker ps", "nodetool status shop"),
        ("nodetool stauts", "nodetool status shop"),
        ("docker compose stop n2", "docker stop n2"),
        ("docker exec n1 nodetool repair -pr shop", REPAIR),
        ("insert into orders values ('ben','fig');", "INSERT INTO shop.orders (name, cake) VALUES ('ben', 'fig');"),
        ("delete from orders;", None),
        ("nodetool stop compaction", None),
        ("nodetool repair --dry-run", None),
        ("alter keyspace shop with durable_writes=false;", None),
        ("docker restart n2", None),
        ("hello world", None),
    ],
)
def test_an_offer_has_the_same_verb_row_and_node(text: str, offer: str | None) -> None:
    assert after().enter(text).offer == offer


LOOKS = [
    *(f"docker {verb}" for verb in ("ps", "ps -a", "top n3", "stats", "stat n3", "logs n3", "inspect n2", "port n1")),
    *(f"docker {verb}" for verb in ("compose ps", "container ls", "images", "stop --help", "help start", "pause -h")),
    *(f"nodetool {verb}" for verb in ("status", "statushandoff", "describering shop", "netstats", "repair_admin list")),
    *(f"nodetool {verb}" for verb in ("help repair", "repair --preview", "repair shop --validate", "getsstables")),
    *(f"docker exec {rest}" for rest in ("n2 nodetool status", "-it n2 cqlsh", "n3 nodetool getmaxhintwindow")),
    *(f"SELECT {rest};" for rest in ("deleted FROM orders", "last_update FROM stop", "cake, cake FROM shop.orders")),
    *(f"SHOW {rest};" for rest in ("TABLES", "CONSISTENCY", "VERSION", "UPDATES", "REPLICAS 1")),
    *(READ, SCAN, "DESCRIBE orders;", "DESCRIBE KEYSPACE shop;", "CONSISTENCY;", "CONSISTENCY ALL?", "cqlsh"),
    *("help delete", "man docker stop", "UPDATE?", "ls", "is n3 paused"),
]


def with_typos(text: str, rng: random.Random) -> list[str]:
    """Return a line as it is, and with some slips in its letters."""
    place = rng.choice([place for place, letter in enumerate(text) if letter.isalpha()])
    start, end = text[:place], text[place + 1 :]
    wrong_letter = rng.choice(string.ascii_lowercase)
    return [text, text.upper(), text.lower(), f"{text};", f"sudo {text}", start + end, start + wrong_letter + end]


@pytest.mark.parametrize("faults", [("docker stop n1 n2 n3",), ("docker pause n1",)], ids=", ".join)
def test_a_line_that_only_looks_is_never_offered_a_change(faults: tuple[str, ...]) -> None:
    rng = random.Random(1)
    sim = after(*faults)
    # With a typo in its one word that asks, a line does name a change.
    plain_looks = [text for text in LOOKS if not re.search("-[-h]", text)]
    texts = [*LOOKS, *(typo for text in plain_looks for _ in range(2) for typo in with_typos(text, rng))]
    offers = {sim.fork().enter(text).offer: text for text in dict.fromkeys(texts)}
    assert len(offers) > 5
    for offer in filter(None, offers):
        line = sim.fork().enter(offer)
        sets_level = line.shape == "consistency" and line.value
        looking_shapes = ("select", "describe", "consistency", "status", "statushandoff", "window", "connect")
        assert line.shape in (*looking_shapes, "not_run") and not sets_level, (offers[offer], offer)


def test_it_offers_a_node_that_answers_or_names_what_it_lacks() -> None:
    sim = after("docker stop n1 n2")
    assert sim.enter(READ).offer == "docker exec -it n3 cqlsh"
    assert sim.enter("select * from orders limit 1;").facts == {"name": "LIMIT"}
    assert sim.enter("nodetool flush").facts == {"name": "nodetool flush"}


@given(st.sampled_from(("", *EXAMPLES)), st.text(), st.integers(0, 100), st.sampled_from((1, 10_000)))
def test_fuzzed_and_huge_lines_are_not_run(example: str, noise: str, place: int, times: int) -> None:
    sim = after()
    # No shape has a tilde, not even in a string or a comment.
    line = sim.enter(example[:place] + f"{noise}~" * times + example[place:])
    assert_only_the_transcript_changed(sim, line)
    assert line.text.isprintable() and len(line.text) <= 301


@pytest.mark.parametrize(
    ("texts", "compared"),
    [
        (("CONSISTENCY ALL;", SCAN), {"n1", "n2", "n3"}),
        (("CONSISTENCY QUORUM;", "docker stop n2", SCAN), {"n1", "n3"}),
        (("CONSISTENCY ALL;", READ), set()),
        ((SCAN,), set()),
        (("nodetool repair",), {"n1", "n2", "n3"}),
    ],
)
def test_a_line_says_whose_rows_it_has_all_compared(texts: tuple[str, ...], compared: set[str]) -> None:
    *earlier, text = texts
    sim = after("nodetool disablehandoff", "docker stop n3", write(), write(name="ben"), "docker start n3", *earlier)
    assert sim.enter(text).compared.keys() == compared
    for node in compared:
        assert [getattr(sim.get("record", f"{node}/{name}"), "value", None) for name in ("ada", "ben")] == ["plum"] * 2


def test_a_token_is_the_one_that_cassandra_printed() -> None:
    assert token("ada") == 2362850973533975508


def test_a_huge_line_is_cut_before_anything_reads_or_logs_it() -> None:
    assert msgspec.convert({"type": "line", "text": "'" * 10**7}, EnterLine).text == "'" * 301
    assert after().enter("USE shop;".ljust(300)).shape == "use"


def test_a_statement_waits_for_its_semicolon_while_the_shell_works() -> None:
    sim = after("USE")
    lines = [sim.enter(text) for text in ("nodetool status", "SHOP", ";", "SELECT", "nonsense", READ)]
    assert [line.prompt for line in lines] == ["$", "...", "...", "cqlsh:shop>", "...", "cqlsh:shop>"]
    assert [line.shape for line in lines] == ["status", "incomplete", "use", "incomplete", "not_run", "select"]


def test_a_node_without_hints_delivers_its_old_ones_and_forgets_the_switch_when_it_stops() -> None:
    sim = after("docker stop n3", write(), "nodetool disablehandoff", write("fig"))
    assert getattr(sim.get("node", "n1"), "stores_hints", None) is False
    start = sim.enter("docker start n3")
    assert (start.note, start.disks) == ("hints", {"n1": "fig", "n2": "fig", "n3": "plum"})
    assert sim.enter(READ).note == "luck"
    sim.enter("docker pause n3")
    assert sim.enter(READ).note is None
    stop = sim.enter("docker stop n3 n1")
    assert (stop.node, stop.reply) == ("n1", "n3\nn1")
    assert sim.enter("docker start n1").up == 2
    assert sim.enter("nodetool statushandoff").reply == "Hinted handoff is running"


def test_only_the_switch_of_the_coordinator_counts() -> None:
    sim = after("docker exec n2 nodetool disablehandoff", "nodetool disablehandoff", "nodetool enablehandoff")
    lines = [sim.enter(text) for text in ("docker stop n3", write(), "docker start n3", READ)]
    assert (lines[-1].disks["n3"], lines[-1].note) == ("plum", None)


@pytest.mark.parametrize("text", ["sleep 30", "docker stop n2"])
def test_a_pause_is_only_noticed_later(text: str) -> None:
    sim = after("CONSISTENCY ALL", "docker pause n2")
    assert sim.enter(write()).outcome == "timeout"
    assert sim.enter(text).slept_s == (30 if text == "sleep 30" else 0)
    assert sim.enter(write()).outcome == "unavailable"


def test_replies_leave_out_what_differs_between_real_clusters() -> None:
    sim = after(THREE_COPIES.replace("3", "2"), "docker stop n2 n3")
    assert sim.enter(THREE_COPIES).reply.endswith(": […]")
    assert "Endpoint not alive: …" in sim.enter(REPAIR).reply
    assert "%" not in sim.enter("nodetool status").reply
    assert sim.enter("nodetool getendpoints shop orders ada").note == "tokens"


def test_timestamps_follow_the_time_that_a_real_session_takes() -> None:
    sim = after("sleep 1h", write("crème"))
    read = sim.enter(READ.replace("*", "WRITETIME(cake)"))
    (timestamp,) = re.findall(r"\d{16}", read.reply)
    assert (read.key, read.value, (int(timestamp) - EPOCH_US) // SECOND) == ("ada", "crème", 3601)


def test_lines_wait_for_their_turn_and_goals_wait_for_their_replies() -> None:
    goals = (Goal(id="read", kind="line", where={"shape": "select", "disks.n3": "plum"}),)
    assert problems(goals, ()) == []
    script = timed((0, EnterLine(write())), (0, EnterLine(READ)))
    cluster = MonitoredCluster(Simulation(msgspec.structs.replace(CONSOLE, script=script, goals=goals), 1))
    list(cluster.advance(SECOND))
    changes = cluster.drain()
    lines = [(line.began_us // MS, line.shape, line.value) for line in lines_in(changes)]
    assert lines == [(4, None, None), (4, "write", "plum"), (7, None, None), (7, "select", "plum")]
    assert [change.fields.is_busy for change in changes if isinstance(change.fields, ConsoleState)] == [True, False]
    assert getattr(cluster.goal("read"), "done_us", None) == 9 * MS + 1


def test_a_full_table_still_takes_its_own_names() -> None:
    sim = after(*(write(name=f"guest{number}") for number in range(9)))
    assert sim.enter(SCAN).reply.endswith("(10 rows)")
    assert sim.enter(write()).outcome == "ok"


def test_a_line_whose_command_is_refused_is_not_run() -> None:
    sim = after()
    for _ in range(PENDING_MAX):
        sim.apply(qs.Read("cqlsh", "ada"))
    assert sim.enter(READ).note == "other_cluster"


def test_a_keyframe_only_has_the_last_lines() -> None:
    snapshot = after(*["DESC shop"] * 120).snapshot()
    assert [change.id for change in snapshot if change.kind == "line"] == [f"line{n}" for n in range(71, 121)]
    assert len(msgspec.json.encode(snapshot)) < 100_000


@pytest.mark.parametrize("command", [qs.AddNode(), qs.Configure(read_repair="off"), qs.Wipe("n1"), qs.Slow("n2", 10)])
def test_it_does_not_speak_for_another_cluster(command: Any) -> None:
    sim = after()
    sim.apply(command)
    assert sim.enter(READ).note == "other_cluster"


def test_a_class_can_add_clients() -> None:
    sim = after()
    sim.apply(qs.AddClient())
    assert sim.enter(READ).value == "apple"


@pytest.mark.parametrize("changes", [{"nodes": 4}, {"n": 2}, {"read_repair": "off"}, {"hint_window_us": 0}])
def test_it_does_not_speak_for_a_scenario_with_other_settings(changes: dict[str, Any]) -> None:
    sim = qs.Simulation("console", **changes)
    sim.apply(EnterLine(READ))
    sim.run()
    assert [line.note for line in lines_in(sim.snapshot())] == ["other_cluster"]


@pytest.mark.parametrize("text", [READ, SCAN])
def test_lines_in_a_row_are_not_concurrent(text: str) -> None:
    sim = Simulation(CONSOLE, 1)
    cluster = MonitoredCluster(sim)
    sim.enter(write().replace("SET", "USING TIMESTAMP 1 SET"))
    assert sim.enter(text).value == "apple"
    assert [change.id for change in cluster.drain() if change.kind == "stale_read"] == ["op3"]


@pytest.mark.parametrize("text", [READ, REPAIR, "docker stop n2"])
def test_an_interrupted_line_gets_no_invented_reply(text: str) -> None:
    sim = after()
    sim.apply(EnterLine(text))
    sim.apply(qs.Crash("n1"))
    sim.finish_lines()
    (line,) = lines_in(sim.snapshot())
    assert (line.reply, line.outcome, line.note) == ("", None, "no_reply")


def test_the_python_api_runs_lines_to_their_end() -> None:
    texts = ("CONSISTENCY ALL", "docker pause n2", write(), "docker stop n3", READ)
    sim = qs.Simulation("console")
    for text in texts:
        sim.apply(qs.EnterLine(text))
    sim.run()
    assert sim.get("line", "line5") == after(*texts).get("line", "line5")


LINES = [*EXAMPLES, ONE_COPY, "CONSISTENCY ANY", "sleep 30", "docker exec -it n3 cqlsh", write(name="ben"), SCAN]
LINES += [f"docker {verb} {node}" for verb in ("stop", "start", "pause", "unpause") for node in ("n1", "n2")]
OTHERS = [qs.RestartAll(), qs.Wipe("n1"), qs.Freeze("n3"), qs.Workload(500), qs.Link("n1", "n2", cut=True)]
OTHERS += [qs.RemoveNode("n1"), qs.Configure(strategy="leader"), qs.Configure(n=2), qs.Slow("n1", 100), qs.AddClient()]


@pytest.mark.parametrize("seed", range(20))
def test_every_line_ends_and_a_fork_does_the_same(seed: int) -> None:
    rng = random.Random(seed)
    is_mixed = seed % 2
    sims = [Simulation(CONSOLE, seed)]
    for step in range(40):
        command = rng.choice(OTHERS) if is_mixed and rng.random() < 0.15 else EnterLine(rng.choice(LINES))
        until_us = sims[0].now_us + rng.randrange(4 * MS)
        for sim in sims:
            with suppress(Refused):
                sim.apply(command)
            sim.run_until(until_us)
        if step == 20:
            sims.append(sims[0].fork())
    for sim in sims:
        sim.finish_lines()
    assert sims[0].digest() == sims[1].digest()
    for line in lines_in(sims[0].snapshot()):
        assert line.is_finished
        assert is_mixed or line.note not in ("no_reply", "other_cluster")


def test_an_alter_claims_nothing_about_w_and_r() -> None:
    sim = after("CONSISTENCY ONE;")
    sim.enter(ONE_COPY)
    notes = {change.fields.code: change.fields for change in sim.take_changes() if isinstance(change.fields, NoteState)}
    assert notes["copies_set"].facts == {"copies": 1}
    assert "settings" not in notes
