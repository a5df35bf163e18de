"""Small histories in the formats of other tools."""

import io
import json

from engine.checks import History, HistoryError
from engine.checks.formats import read_histories


def read(text: str) -> History:
    ((_, history),) = read_histories(io.StringIO(text, newline=""), "it")
    if isinstance(history, HistoryError):
        raise history
    return history


def error_in(text: str | bytes) -> str:
    """Return a file's only error in short: its line, its code, its field, its other facts, and its count above 1."""
    decoded = text if isinstance(text, str) else text.decode()
    ((line, error),) = read_histories(io.StringIO(decoded, newline=""), "it")
    assert isinstance(error, HistoryError), error
    facts = [f"{name}={fact}" for name, fact in error.facts.items() if name not in ("field", "known")]
    count = f"({error.count} times)" if error.count > 1 else ""
    return " ".join(part for part in (f"{line}:", error.code, error.field, *facts, count) if part)


def edn(*events: str) -> str:
    """Return events such as ``0 ok read 1`` in Jepsen's format."""
    lines = []
    for index, event in enumerate(events):
        process, how, f, value = event.split(maxsplit=3)
        lines.append(f"{{:process {process}, :type :{how}, :f :{f}, :value {value}, :index {index}}}")
    return "\n".join(lines)


WRITE_1 = ("0 invoke write 1", "0 ok write 1")
READ_1, READ_2, READ_NIL = (("1 invoke read nil", f"1 ok read {value}") for value in ("1", "2", "nil"))


def picture(*descriptions: str) -> str:
    """Return a page with these operations, one after another. As in Porcupine, each key has its own partition."""
    partitions: dict[str, list[dict[str, object]]] = {}
    for at, text in enumerate(descriptions):
        operation = {"ClientId": at, "Start": 2 * at, "End": 2 * at + 1, "Description": text}
        partitions.setdefault(text.split("'")[1], []).append(operation)
    data = {"Partitions": [{"History": history} for history in partitions.values()]}
    return f"<html><script>\n  const data = {json.dumps(data)}\n</script></html>"


PICTURE = picture(
    *("put('lost', 'a')", "append('lost', 'b')", "get('lost') -> 'a'"),
    *("put('fine', 'a')", "append('fine', 'b')", "get('fine') -> 'ab'"),
    *("put('twice', 'a')", "append('twice', 'b')", "get('twice') -> 'abb'"),
)

PREFIXES = [
    "INFO  jepsen.util - ",
    "INFO [2023-01-30 20:00:09,733] jepsen worker 3 - jepsen.util ",
    "INFO\t[jepsen worker 3] jepsen.util: ",
    "2024-01-01 10:00:00,001{GMT}\tINFO\t[jepsen worker 3] jepsen.util: ",
    "2026-01-01 10:00:00,001{GMT}\tINFO\t[jepsen worker 3] jepsen.print: ",
    "07:00:57.636 [jepsen worker 3] INFO  jepsen.util - ",
    "[jepsen worker 3] INFO j.u.logging - ",
]
EVENTS = """\
0\t:invoke\t:write\t[7 1]
:nemesis\t:info\t:start-partition\t:majority
0\t:ok\t:write\t[7 1]
:nemesis\t:info\t:start-partition\t[:isolated {"n1" #{"n2" "n3"}}]
1\t:invoke\t:cas\t[7 [1 2]]
2\t:invoke\t:cas\t[7 [4 0]]
2\t:fail\t:cas\t[7 [4 0]]\t[:precondition-failed "expected 4, but had 1"]
1\t:info\t:cas\t[7 [1 2]]\tindeterminate: timeout in jepsen.util (after 5 s
2\t:invoke\t:read\t[7 nil]
2\t:ok\t:read\t[7 2]
0\t:invoke\t:read\t[7 nil]
0\t:ok\t:read\t[7 1]
""".splitlines()
CRASH = """\
WARN [2023-01-30 20:00:10,318] jepsen worker 1 - jepsen.generator.interpreter Process 1 crashed
java.net.SocketTimeoutException: Read timed out
\tat jepsen.util$timeout.invoke(util.clj:12)
Caused by: ERROR: no leader
\t... 3 common frames omitted
INFO [2023-01-30 20:00:10,400] n1 stderr - maelstrom.process Received {:type "read", :key 7}
""".splitlines()
ANALYSIS = """\
INFO [2023-01-30 20:00:11,000] jepsen test runner - jepsen.core {:valid? false,
 :op {:process 0, :type :ok, :f :read, :value 1, :index 11},
 :previous-ok
 {:type :ok :f :read :value 2}
 :value [1
         2],
 :failures [7]}

Analysis invalid! (ﾉಥ益ಥ）ﾉ ┻━┻
""".splitlines()
