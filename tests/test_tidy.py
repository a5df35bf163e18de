"""Check the project's style rules."""

import re
from collections import defaultdict
from graphlib import TopologicalSorter
from pathlib import Path

import pytest

from engine.cluster import PROTOCOLS
from engine.model.operations import OPERATION_TYPES
from engine.model.outcomes import OUTCOMES
from tests.support import ROOT
from tests.support.catalog import note_facts, refusal_codes
from tools import codegen
from tools.socket_events import ALL_REFUSALS
from webapp.i18n.catalog import ENGLISH
from webapp.paths import CONTENT, TEMPLATES
from webapp.server.requests import STATUSES

JS = ROOT / "static" / "js"
SCRIPTS = list(JS.rglob("*.js"))
HTML = [*TEMPLATES.rglob("*.html"), *CONTENT.rglob("*.html")]
PYTHON = [path for folder in ("engine", "quorumscope", "webapp") for path in (ROOT / folder).rglob("*.py")]

# The end of a code that picks a variant of a text: by the value of a fact, or by a count.
VARIANT = re.compile(r"(\.\w+=[^.]*)?(\.one|\.zero)?$")


def test_a_class_name_has_one_meaning() -> None:
    """Only what users import may repeat a name: the module quorumscope, and the classes for a learner's protocol."""
    public = (ROOT / "quorumscope", ROOT / "engine" / "lab" / "runtime" / "api.py", CONTENT / "exercises")
    paths_by_name = defaultdict(list)
    for path in PYTHON:
        if not any(path.is_relative_to(place) for place in public):
            for name in re.findall(r"^class (\w+)", path.read_text(), re.M):
                paths_by_name[name].append(path)
    assert {name: paths for name, paths in paths_by_name.items() if len(paths) > 1} == {}


def test_only_deployment_tests_and_benchmarks_assume_linux() -> None:
    linux = re.compile(r"/proc/|select\.epoll|os\.pidfd|prlimit|sched_[gs]etaffinity|127\.0\.0\.\{")
    is_deliberate = re.compile(r'mark\.release|needs_linux|hasattr\(os, "sched_')
    tests = [path for path in (ROOT / "tests").rglob("*.py") if path.parent.name not in ("bench", "deployment")]
    modules = [path for path in PYTHON if path.parent.name != "system"]
    texts = {path: path.read_text() for path in (*modules, *tests) if path != Path(__file__)}
    assert [path for path, text in texts.items() if linux.search(text) and not is_deliberate.search(text)] == []


def test_only_one_package_asks_for_the_operating_system() -> None:
    """The type checker's run for Windows finds what only exists elsewhere."""
    asking = re.compile(r"sys\.platform|\bos\.name|import platform|attr\((os,|signal,|socket, \"[A-Z])|\"/proc/")
    modules = [path for package in ("engine", "quorumscope", "webapp") for path in (ROOT / package).rglob("*.py")]
    folders = {path.parent for path in modules if asking.search(path.read_text(encoding="utf-8"))}
    assert folders == {ROOT / "webapp" / "system"}


def test_no_file_imports_from_a_test_module() -> None:
    """What several tests need belongs in tests/support."""
    imports = re.compile(
        r"^ *(?:from|import) (?:tests|\.)[\w.]*?(?: import (?:\([^)]*?|[\w, ]*?))?\b(?:test_\w+|conftest)\b", re.M
    )
    files = (ROOT / "tests").rglob("*.py")
    assert [(path.name, hit) for path in files for hit in imports.findall(path.read_text())] == []


def test_code_asks_the_table_what_an_operation_means() -> None:
    """A comparison with "write" treats the next operation that someone adds as a read."""
    compared = re.compile(rf'(type|kind) (==|!=|===|!==|in \(|not in \() ?"({"|".join(OPERATION_TYPES)})"')
    # These have their own names: for the messages of a game, and for the calls of another tool.
    paths = [path for path in (*PYTHON, *SCRIPTS) if path.stem not in ("be_the_node", "porcupine")]
    assert [f"{path}: {hit[0]}" for path in paths for hit in compared.finditer(path.read_text())] == []


def _named_strategies(text: str) -> list[str]:
    """Return the places where a text compares a strategy with a name, or looks something up by it."""
    names = "|".join(PROTOCOLS)
    strategy = r"""strategy["']?[\])]?"""
    patterns = (
        rf"""{strategy}\s*(?:[=!]==?|(?:not )?in)\s*[(\[{{]?\s*["'`]""",
        rf"""["'`]\s*[=!]==?\s*[\w.?\[("']*{strategy}(?!\w)""",
        r"(?:switch \(|match )[\w.?]*strategy\b",
        r"(?<!PROTOCOLS)\[[\w.?]*strategy\]",
        r"\.(?:includes|has|get)\([\w.?]*strategy\b",
        rf"""PROTOCOLS\[["']|protocol\w*(?:\([^()]*\))?\.name\s*[=!]==?\s*["'](?:{names})""",
    )
    return [hit[0] for pattern in patterns for hit in re.finditer(pattern, text)]


def test_code_asks_a_protocol_what_it_has() -> None:
    """A comparison with a name treats an operator's protocol like some other one. Choosing a strategy is fine."""
    paths = [path for path in (*PYTHON, *SCRIPTS, *HTML) if ROOT / "engine" / "protocols" not in path.parents]
    assert [f"{path}: {hit}" for path in paths for hit in _named_strategies(path.read_text())] == []
    assert [path.name for path in SCRIPTS if re.search(r'role [=!]== "leader"', path.read_text())] == ["protocols.js"]
    for wrong in (
        'cluster?.strategy !== "client"',
        "{% if settings['strategy'] == 'leader' %}",
        'settings.strategy in ("client", "coordinator")',
        '"leader" === cluster.strategy',
        "match settings.strategy:",
        "TITLES[cluster.strategy]",
        '["client"].includes(strategy)',
        'protocolOf(cluster).name === "leader"',
    ):
        assert _named_strategies(wrong), wrong


def test_only_the_playhead_reads_the_clock_and_scripts_have_no_randomness() -> None:
    for script in SCRIPTS:
        text = script.read_text()
        assert "Math.random" not in text, script
        assert script.name == "playhead.js" or "performance.now" not in text, script
        assert script.name == "date.js" or "Date.now" not in text, script
        assert _folder_of(script).partition("/")[0] not in ("model", "draw") or "lib/date.js" not in text, script


def test_only_one_module_uses_socket_io_and_drawings_do_not_use_the_connection() -> None:
    for script in SCRIPTS:
        imports = "\n".join(re.findall(r"^import .*|^} from .*", script.read_text(), re.M))
        assert script.name == "socket.js" or "socket.io-client" not in imports, script
        assert "draw" not in script.parts or not re.search(r"connection|actions|socket\.js", imports), script


# The folders of static/js, and the files next to them, from the bottom up. Those in one layer don't import each other.
SCRIPT_LAYERS = (
    {"compatibility", "wire.js"},
    {"lib"},
    {"learner", "local", "model", "search"},
    {"connection.js", "draw", "static_site"},
    {"actions.js", "draw/spacetime", "histories", "mode.js", "worksheets"},
    {"app.js", "draw/export"},
    {"console", "rooms/settings"},
    {"rooms/analysis"},
    {"rooms/inspector", "rooms/time"},
    {"rooms"},
    {"player"},
    {"essay", "guarantees"},
    {"challenges", "course", "lab"},
    {"page.js", "parts.js"},
    {"lessons"},
    {"classroom"},
    {"accounts", "assignments", "preparation", "sandbox"},
    {"lti"},
)


def test_imports_between_folders_of_scripts_only_go_down() -> None:
    layers = {folder: layer for layer, folders in enumerate(SCRIPT_LAYERS) for folder in folders}
    imports = [(script, imported) for script in SCRIPTS for imported in _imports_of(script)]
    assert {_folder_of(script) for pair in imports for script in pair} == set(layers)
    wrong = [
        f"{script.relative_to(JS)} imports {imported.relative_to(JS)}"
        for script, imported in imports
        if _folder_of(imported) != _folder_of(script) and layers[_folder_of(imported)] >= layers[_folder_of(script)]
    ]
    assert not wrong, "\n".join(wrong)


def test_no_scripts_import_each_other_in_a_circle() -> None:
    # Raises CycleError, which names the cycle.
    TopologicalSorter({script: _imports_of(script) for script in SCRIPTS}).prepare()


def _imports_of(script: Path) -> set[Path]:
    """Return what a script imports: at its start, on demand, and as types in JSDoc comments."""
    paths = re.findall(r"""\b(?:from|import)[\s(*]+["'`](\.[^"'`]+)""", script.read_text())
    return {(script.parent / path).resolve() for path in paths}


def _folder_of(script: Path) -> str:
    return script.name if script.parent == JS else script.parent.relative_to(JS).as_posix()


def test_styles_avoid_what_webkit_ignores() -> None:
    ignored = r"text-decoration: [\w-]+ [^;]+;|(?<!-webkit-user-select: none;)\n +user-select:"
    styles = (ROOT / "static" / "css").glob("*.css")
    assert [(path.name, hit) for path in styles for hit in re.findall(ignored, path.read_text())] == []


def test_styles_use_the_tokens_for_space_type_and_breakpoints() -> None:
    """See tokens.css. Hairlines and sizes that scale are fine. Any other exception needs a comment on its line."""
    size = re.compile(r" +((row-|column-)?gap|(padding|margin)[a-z-]*|font|font-size|border[a-z-]*-radius): ([^/]*)")
    hits = []
    for path in (ROOT / "static" / "css").glob("*.css"):
        # The pixels of these two are the units of their drawings.
        units = "rem" if path.stem in ("stage", "spacetime") else "rem|px"
        for line in path.read_text().splitlines():
            if "/*" in line:
                continue
            if line.startswith("@media"):
                widths = re.findall(r"[\d.]+[a-z]+", " ".join(re.findall(r"\([^()]*width[^()]*\)", line)))
                raw = set(widths) - {"34rem", "60rem", "75rem"}
            elif (found := size.match(line)) and not re.search(r"\d(vw|vh|cq)", line):
                raw = set(re.findall(rf"[\d.]+(?:{units})", found[4])) - {"0rem", "1px", "2px"}
            else:
                continue
            hits += [f"{path.name}: {line.strip()}"] if raw else []
    assert not hits, "\n".join(hits)


def _style_rules() -> list[tuple[str, str, str]]:
    """Return the file, the selector, and the declarations of each rule outside components.css."""
    rules = []
    for path in sorted((ROOT / "static" / "css").glob("*.css")):
        if path.name != "components.css":
            for head, declarations in re.findall(r"([^{}]+)\{([^{}]*)\}", path.read_text()):
                selector = " ".join(head.rpartition("*/")[2].split())
                rules.append((path.name, selector, declarations))
    return rules


def test_only_the_components_draw_a_box() -> None:
    """A box has round corners, and a background or a border: use a card or a chip.

    Dots, with a radius in percent, are fine. A part of a drawing says so in a comment after its radius.
    """
    round_corners = re.compile(r"border-radius: (?!0;|inherit;|\d+%;)[^;]*;$", re.M)
    paint = re.compile(r"^ *(background(-color)?|border): (?!none;|0;)", re.M)
    boxes = [rule[:2] for rule in _style_rules() if round_corners.search(rule[2]) and paint.search(rule[2])]
    assert boxes == []


def test_only_the_components_say_how_a_button_looks() -> None:
    """Other files only place a button. For another look, use a variant, or add one."""
    is_about_a_button = re.compile(r"(?<!:not\()(?<!:has\()\.button\b[^ ,]*(,|$)")
    look = re.compile(r"^ *(color|background|border|box-shadow|font|padding|min-height|opacity|white-space)", re.M)
    restyled = [rule[:2] for rule in _style_rules() if is_about_a_button.search(rule[1]) and look.search(rule[2])]
    assert restyled == []


def test_the_site_works_below_a_path() -> None:
    """Let ``url_for`` build URLs in Python and templates, and static/js/lib/urls.js in scripts."""
    styles = (ROOT / "static" / "css").glob("*.css")
    absolute = r"""(?<!key === )(?<!keyshortcuts=)["'`]/(?![/*>])|\blocation\.(?:origin|host)\b"""
    hits = [
        f"{path}: {line.strip()[:100]}"
        for paths, pattern in (
            ([path for path in SCRIPTS if path.name != "urls.js"], absolute),
            (HTML, absolute),
            (styles, r"url\([\"']?/"),
            (PYTHON, r"""(redirect\(|href=|set_cookie\(.*path=)f?["']/"""),
        )
        for path in paths
        for line in path.read_text().splitlines()
        if re.search(pattern, line)
    ]
    assert not hits, "\n".join(hits)


def test_a_form_that_needs_a_script_does_nothing_before_it_is_loaded() -> None:
    """Otherwise, pressing Enter early reloads the page, and what the user typed is lost."""
    for page in HTML:
        for form in re.findall(r"<form\b[^>]*", page.read_text()):
            assert re.search(r'method="(post|dialog)"', form), f"{page}: {form}"


def test_the_folder_of_templates_has_only_jinja() -> None:
    """The course belongs in webapp/content. A part without any Jinja counts if a template includes it."""
    files = [path for path in TEMPLATES.rglob("[!.]*") if path.is_file()]
    texts = {path.relative_to(TEMPLATES).as_posix(): path.read_text() for path in files}
    included = re.findall(r"""include ["'](.+?)["']""", "".join(texts.values()))
    plain = [name for name, text in texts.items() if not re.search(r"\{[{%]", text)]
    assert [name for name in plain if name not in included] == []


@pytest.mark.slow
def test_generated_files_are_up_to_date() -> None:
    for file, generate in codegen.FILES.items():
        assert (ROOT / file).read_text() == generate(), f"{file} is out of date: run `make generate`"
        assert f"/{file} linguist-generated" in (ROOT / ".gitattributes").read_text()


def test_every_code_has_a_message() -> None:
    words = ENGLISH.words
    assert refusal_codes(PYTHON) | STATUSES.keys() <= ALL_REFUSALS.keys()
    source = "".join(path.read_text() for path in PYTHON)
    # A variant, such as CODE.FACT=VALUE, needs both its code and its value.
    names = {name for code in ALL_REFUSALS for name in re.split(r"\.\w+=", code)}
    assert [name for name in names if f'"{name}"' not in source] == []
    engine = "".join(path.read_text() for path in (ROOT / "engine").rglob("*.py"))
    # Random runs check that each note has the facts for its sentences.
    assert [code for code in note_facts() if f'"{code}"' not in source or f"note.{code}" not in words] == []
    assert set(re.findall(r'(?:note\w*|announce)\(\s*"(\w+)"', engine)) <= note_facts().keys()
    failed = {code for code, outcome in OUTCOMES.items() if outcome.word == "fail"}
    assert {f"reason.{code}" for code in failed} == {key for key in words if key.startswith("reason.")}


def test_the_catalog_has_exactly_the_messages_that_are_used() -> None:
    words = ENGLISH.words
    scripts = "\n".join(path.read_text() for path in SCRIPTS)
    templates = "\n".join(path.read_text() for path in HTML)
    python = "\n".join(path.read_text() for path in PYTHON)
    in_templates = re.findall(r"(?:words\[|\bt\()'([\w.]+)'[\],)]", templates)
    used = set(in_templates)
    used |= set(re.findall(r'"((?:\w+\.)+\w+)"', scripts + python)) & set(words)
    for literal in [*re.findall(r'\bt\("([\w.]+)"', scripts), *in_templates]:
        assert literal in words, literal
    # Some codes are built from a fixed prefix: `note.${code}`, words['views.' ~ view].
    begun = set(re.findall(r"`((?:\w+\.)+)\$\{", scripts))
    begun |= set(re.findall(r"words\['((?:\w+\.)+)' ~", templates))
    begun |= set(re.findall(r'f"((?:\w+\.)+)\{', python))
    for prefix in re.findall(r"\bt\(`((?:\w+\.)+)\$\{", scripts):
        assert any(key.startswith(prefix) for key in words), prefix
    # Variants belong to their code.
    unused = {key for key in words if VARIANT.sub("", key) not in used and not key.startswith(tuple(begun))}
    assert unused == set()


def test_the_announcer_is_the_only_live_region() -> None:
    """Screen readers read a drawn one in scraps, and say “statusbar” for an ``<output>`` in a sentence."""
    live = re.compile(
        r"""aria-?live|role\W{1,5}(status|alert|log|timer|marquee)["'`]|<output|(tag = |Element\()"output\"""", re.I
    )
    sources = {"templates": "*.html", "static/js": "*.js", "webapp/lessons": "*.py", "webapp/content": "*.html"}
    paths = [path for folder, pattern in sources.items() for path in (ROOT / folder).rglob(pattern)]
    found = [(path.name, match[0]) for path in paths for match in live.finditer(path.read_text(encoding="utf-8"))]
    assert found == [("announcer.html", "aria-live")]


def test_browser_tests_search_a_whole_page_with_shown_text() -> None:
    """Otherwise, they also find the announcer's copy of a text, but only on a busy machine."""
    on_whole_page = re.compile(r"\w\.get_by_text\(")
    paths = (ROOT / "tests").rglob("test_*.py")
    assert [path.name for path in paths if on_whole_page.search(path.read_text(encoding="utf-8"))] == []
