"""Languages are PO files, and every request is answered in one language."""

import re
import urllib.request
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from babel.messages.pofile import read_po

from tests.support.catalog import write
from tests.support.clients import Client
from tests.support.http_client import fetch
from tests.support.pseudo import TAG, pseudo, write_translation
from tests.support.server import Server
from webapp.cli.translations import main, messages, scenarios
from webapp.i18n.catalog import ENGLISH, narrate, sentence
from webapp.i18n.languages import Languages
from webapp.i18n.translations import TRANSLATIONS, BadTranslation, Translation, fault, read_all, sentences
from webapp.settings import SettingError, from_environment

pytestmark = pytest.mark.slow

Make = Callable[..., Client]

POLISH = """
msgid ""
msgstr ""
"Content-Type: text/plain; charset=UTF-8\\n"
"Plural-Forms: nplurals=3; plural=(n==1 ? 0 : n%10>=2 && n%10<=4 && (n%100<10 || n%100>=20) ? 1 : 2);\\n"

msgctxt "cost.messages"
msgid "1 message"
msgid_plural "{count} messages"
msgstr[0] "jedna wiadomość"
msgstr[1] "{count} wiadomości (2–4)"
msgstr[2] "{count} wiadomości"

msgctxt "operation.copies.zero"
msgid "no node has it now"
msgstr "żaden węzeł go nie ma"

msgctxt "time.now"
msgid "{ms} ms"
msgstr "{milisekundy} ms"

msgctxt "time.run"
msgid "Play"
msgstr ""

#, fuzzy
msgctxt "time.pause"
msgid "Pause"
msgstr "Może pauza"

msgctxt "lesson.one"
msgid "Client <q-client>A</q-client> reads a <q-term of=\\"quorum\\">majority</q-term>."
msgstr "Czyta <q-term of=\\"quorum\\">większość</q-term>."

msgctxt "lesson.one"
msgid "A <q-term of=\\"quorum\\">majority</q-term> is enough."
msgstr "Wystarczy <q-term of=\\"quorum\\">większość</q-term>."

msgctxt "scenario.overlap.title"
msgid "Overlap"
msgstr "Nakładanie"
"""


@pytest.fixture
def polish(tmp_path: Path) -> Translation:
    write(tmp_path, "pl", POLISH)
    (found,) = read_all(tmp_path)
    return found


def test_the_command_writes_a_template_with_every_text(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    assert main() == 0
    with (tmp_path / "dist" / "messages.pot").open("rb") as file:
        written = {(entry.context, entry.id[0] if entry.pluralizable else entry.id) for entry in read_po(file)}
    assert written - {(None, "")} == {(message.context, message.text) for message in messages()}


def test_the_built_in_translations_have_no_errors() -> None:
    assert [
        (translation.language.code, translation.faults) for translation in read_all(TRANSLATIONS) if translation.faults
    ] == []


def test_every_code_is_in_the_template_once_and_plurals_are_one_message() -> None:
    found = {message.context: message for message in (*sentences(), *scenarios())}
    assert len(found) == sum(1 for _ in (*sentences(), *scenarios()))
    for_teachers = ("editor.", "preparation.", "results.")
    folded = {code for code in ENGLISH.words if code not in found and not code.startswith(for_teachers)}
    assert "cost.trips.one" in folded
    assert {code.rpartition(".")[2] for code in folded} == {"one"}
    # Here, "one" is a setting's value and not a plural form.
    assert "setting.read_from.one" in found
    assert (found["cost.trips"].text, found["cost.trips"].plural) == ("1 round trip", "{count} round trips")
    assert (found["activity.needs"].text, found["activity.needs"].plural) == ("needs {count} more",) * 2
    assert "scenario.overlap.claim" in found


def test_numbers_have_plural_forms_and_zero_has_its_own_sentence(polish: Translation) -> None:
    sentences = [sentence("cost.messages", {"count": count}, polish.language) for count in (1, 2, 5, 22)]
    assert sentences == ["jedna wiadomość", "2 wiadomości (2–4)", "5 wiadomości", "22 wiadomości (2–4)"]
    assert sentence("operation.copies", {"count": 0}, polish.language) == "żaden węzeł go nie ma"
    # There's no translation, so it's in English.
    assert [sentence("cost.trips", {"count": count}, polish.language) for count in (1, 2)] == [
        "1 round trip",
        "2 round trips",
    ]
    facts: dict[str, str | int] = {"message": "m1", "type": "put_request", "source": "A", "target": "n2"}
    assert narrate("dropped", facts, polish.language) == "m1 (write request, A to n2) is dropped."


def test_the_english_singular_is_only_for_1(tmp_path: Path) -> None:
    write(tmp_path, "ru", "")
    (russian,) = read_all(tmp_path)
    assert sentence("cost.messages", {"count": 21}, russian.language) == "21 messages"


def test_unfinished_and_invalid_translations_are_reported_and_shown_in_english(polish: Translation) -> None:
    words, text = polish.language.words, polish.language.text
    assert [words[code] for code in ("time.now", "time.run", "time.pause")] == ["{ms} ms", "Play", "Pause"]
    assert dict(polish.faults).keys() == {"time.now", "lesson.one"}
    assert text("lesson.one", 'A <q-term of="quorum">majority</q-term> is enough.').startswith("Wystarczy")
    lost = 'Client <q-client>A</q-client> reads a <q-term of="quorum">majority</q-term>.'
    assert text("lesson.one", lost) == lost
    assert polish.language.title("overlap", "Overlap") == "Nakładanie"
    english = 'A <q-term of="quorum">majority</q-term> is enough.'
    assert polish.language.title("lesson-one", english) == text("lesson.one", english) != english


@pytest.mark.parametrize(
    ("context", "english", "translated", "reason"),
    [
        ("x", ("{a} of {b}",), ("{b}: {a}",), None),
        ("x", ("{a} of {b}",), ("{a}",), "{b} is missing"),
        ("x", ("{a}",), ("{a} {",), "a {, }, or % isn't part of a placeholder"),
        (
            "essay",
            ('<a href="%(url)s">all</a>',),
            ('<a href="%(url)s">100 %</a>',),
            "a {, }, or % isn't part of a placeholder",
        ),
        ("essay", ("<dfn>node</dfn>",), ('<dfn>nodo</dfn> (<i lang="en">node</i>)',), None),
        ("essay", ("node",), ("<!--><meta>-->",), "<! isn't allowed"),
        ("essay", ("node",), ("<script>x</script>",), "<script> is not in the English text"),
        ("x", ("{a}",), ("{a} {c}",), "unknown placeholder {c}"),
        ("x", ("1 message", "{count} messages"), ("één", "{count} berichten"), None),
        ("x", ("1 of {all}", "{count} of {all}"), ("één", "{count} van {all}"), "{all} is missing"),
        ("lesson.x", ("<q-node>n1</q-node> <em>is</em> down",), ("<em>Bas</em> <q-node>n1</q-node>",), None),
        ("lesson.x", ("<q-node>n1</q-node> is down",), ("<q-node>n2</q-node>",), "<q-node>n1 is missing"),
        (
            "lesson.x",
            ("down",),
            ("<a href='http://x.test'>x</a>",),
            '<a href="http://x.test"> is not in the English text',
        ),
        ("lesson.x", ("<em>down</em>",), ("<em>bas",), "its markup is broken: mismatched tag: line 1, column 12"),
    ],
)
def test_faults_in_a_translation_are_found(
    context: str, english: tuple[str, ...], translated: tuple[str, ...], reason: str | None
) -> None:
    assert fault(context, english, translated) == reason


def test_a_language_has_its_own_name_and_direction(tmp_path: Path) -> None:
    for tag in ("ar", "pt_BR", TAG):
        write(tmp_path, tag, "")
    found = {language.code: (language.name, language.direction) for language in Languages(tmp_path)}
    assert found == {
        "en": ("English", "ltr"),
        "ar": ("العربية", "rtl"),
        "pt-BR": ("português (Brasil)", "ltr"),
        TAG: (f"English ({TAG})", "ltr"),
    }


def test_a_tag_finds_the_nearest_language() -> None:
    get = Languages(TRANSLATIONS).get
    found = [
        (language := get(tag)) and language.code for tag in ("es", "ES-mx", "zh_Hans", "zh-CN", "de", "../..", "", None)
    ]
    assert found == ["es", "es", "zh-Hans", "zh-Hans", None, None, None, None]


def test_a_changed_text_is_in_english_and_is_listed_but_is_no_error(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    good = POLISH.partition('msgctxt "time.now"')[0]
    write(tmp_path, "pl", good.replace('msgid_plural "{count} messages"', 'msgid_plural "{count} old messages"'))
    assert sentence("cost.messages", {"count": 5}, read_all(tmp_path)[0].language) == "5 messages"
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr("webapp.cli.translations.TRANSLATIONS", tmp_path)
    assert main() == 0
    listed = capsys.readouterr().out
    assert "pl: cost.messages: new or changed, so it's in English: 1 message" in listed
    assert "operation.copies.zero" not in listed


def test_a_language_without_plurals_still_has_the_sentence_for_exactly_one(tmp_path: Path) -> None:
    write(
        tmp_path, "zh", 'msgctxt "caption.read.one"\nmsgid "{hub} asks only {targets}"\nmsgstr "{hub} 只问 {targets}"'
    )
    assert sentence("caption.read", {"hub": "B", "targets": "n1", "count": 1}, Languages(tmp_path)[1]) == "B 只问 n1"


def test_a_site_warns_about_entries_that_it_cannot_use(tmp_path: Path, caplog: pytest.LogCaptureFixture) -> None:
    write(tmp_path, "pl", POLISH)
    Languages(tmp_path)
    assert "the pl translation of time.now isn't used" in caplog.text


def test_a_translation_is_only_called_unreviewed_if_it_says_so(polish: Translation) -> None:
    assert polish.language.words["language.unreviewed"] == ""


def test_a_translation_stays_unreviewed_if_the_english_notice_changes(tmp_path: Path) -> None:
    write(tmp_path, "pl", 'msgctxt "language.unreviewed"\nmsgid "An older notice"\nmsgstr "Niesprawdzone"')
    assert read_all(tmp_path)[0].language.words["language.unreviewed"] == ENGLISH.words["language.unreviewed"]


def test_no_two_sample_values_look_the_same() -> None:
    for language in Languages(TRANSLATIONS):
        words = [text for code, text in language.words.items() if code.startswith("sample.")]
        assert len(set(words)) == len(words), language.code


@pytest.mark.parametrize(
    ("tag", "text", "reason"),
    [
        ("Polish language", "", "isn't a language tag"),
        pytest.param("pl", POLISH.replace("? 1 : 2", "? 1 : 3"), "Plural-Forms doesn't choose", id="no such form"),
        ("pl", 'msgid "x', "messages.po: "),
        ("pl", 'msgid ""\nmsgstr "Plural-Forms: nplurals=2; plural=nonsense;\\n"\n', "messages.po: "),
    ],
)
def test_an_unreadable_file_is_refused_by_name(tmp_path: Path, tag: str, text: str, reason: str) -> None:
    write(tmp_path, tag, text)
    with pytest.raises(BadTranslation, match=reason):
        read_all(tmp_path)


def test_a_folder_without_translations_is_refused_at_the_start(tmp_path: Path) -> None:
    with pytest.raises(SettingError, match="QUORUMSCOPE_TRANSLATIONS must be a folder with"):
        from_environment({"QUORUMSCOPE_TRANSLATIONS": str(tmp_path)})
    write(tmp_path, "pl", POLISH)
    assert from_environment({"QUORUMSCOPE_TRANSLATIONS": str(tmp_path)}).translations == tmp_path


@pytest.fixture(scope="module")
def server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    translations = tmp_path_factory.mktemp("translations")
    write_translation(translations)
    with Server(
        tmp_path_factory.mktemp("data"), QUORUMSCOPE_TRANSLATIONS=str(translations), QUORUMSCOPE_METRICS="on"
    ) as server:
        yield server


def visit(server: Server, path: str, **headers: str) -> tuple[str, str]:
    """Return the path at which a browser ends up, and the page."""
    request = urllib.request.Request(server.address + path, headers={"Accept": "text/html", **headers})
    with urllib.request.urlopen(request, timeout=20) as answer:
        assert "Set-Cookie" not in answer.headers
        return answer.url.removeprefix(server.address), answer.read().decode()


@pytest.mark.parametrize(
    ("path", "final", "language"),
    [
        ("course", "course", "en"),
        ("es/", "es/", "es"),
        ("course?q=gossip&lang=es", "es/course?q=gossip", "es"),
        ("es/course?lang=en", "course", "en"),
        ("es/course?lang=nonsense", "es/course?lang=nonsense", "es"),
        ("es/teach", "es/teach", "en"),
    ],
)
def test_only_the_address_decides_the_language(server: Server, path: str, final: str, language: str) -> None:
    address, page = visit(server, path, **{"Accept-Language": "zh-CN", "Cookie": "lang=zh-Hans"})
    assert address == final
    assert f'<html lang="{language}"' in page


def test_a_page_links_to_its_own_language_and_names_the_others(server: Server) -> None:
    _, page = visit(server, "es/course?q=gossip")
    assert set(re.findall(r'<a [^>]*href="(/(?!es/)[^"]*)', page)) == {
        f"/{folder}course?q=gossip" for folder in ("", "zh-Hans/", f"{TAG}/")
    }
    assert f'<link rel="canonical" href="{server.address}es/course">' in page
    assert f'<link rel="alternate" hreflang="zh-Hans" href="{server.address}zh-Hans/course">' in page
    assert f"{server.address}es/course<" in fetch(server, "/sitemap.xml").text
    assert f"{server.address}es/join/ABCDEF<" in fetch(server, "/es/join/ABCDEF/qr.svg").text


@pytest.mark.parametrize("path", ["metrics", "/metrics", "healthz", "socket.io/?EIO=4&transport=polling"])
def test_a_language_is_no_way_around_the_rules_of_a_proxy(server: Server, path: str) -> None:
    assert fetch(server, f"/{path.lstrip('/')}").status == 200
    assert fetch(server, f"/es/{path}").status == 404


def test_pages_say_what_is_not_translated_or_reviewed(server: Server) -> None:
    assert pseudo(ENGLISH.words["language.teachers"]) in visit(server, f"{TAG}/teach")[1]
    assert pseudo(ENGLISH.words["language.unreviewed"]) in visit(server, f"{TAG}/")[1]
    assert ENGLISH.words["language.unreviewed"] not in visit(server, "")[1]
    assert ["language-offer" in visit(server, path)[1] for path in ("course", "teach")] == [True, False]


def test_a_lesson_names_each_english_term_once_and_has_the_values_of_the_picture(server: Server) -> None:
    _, page = visit(server, f"{TAG}/lessons/one-leader/prose")
    assert page.count("(leader)") == 1
    assert f'<q-value data-value="plum">{pseudo("plum")}<' in page


NO_SANDBOX = "This sandbox doesn’t exist. It may have been deleted."


def test_errors_are_translated(server: Server, client: Make) -> None:
    assert f"<p>{pseudo('This page doesn’t exist. The address may be wrong, or the page was deleted.')}</p>" in (
        fetch(server, f"/r/none?lang={TAG}").text
    )
    wrong = fetch(server, f"/r/none/history?lang={TAG}")
    assert (wrong.status, wrong.error["sentence"]) == (404, pseudo(NO_SANDBOX))
    assert "set-cookie" not in wrong.headers
    # This error comes from a child process, which doesn't know the language.
    late = fetch(server, f"/staleness?n=2&r=3&lang={TAG}")
    assert late.error["sentence"].startswith("⟦")
    broken = fetch(server, f"/history?lang={TAG}", b"nonsense")
    assert broken.error["sentence"].startswith("⟦")


def test_sockets_answer_in_the_language_of_their_page(server: Server, client: Make) -> None:
    viewer = client(query=f"lang={TAG}")
    assert viewer.ask("join", {"room": "none"})["error"]["sentence"] == pseudo(NO_SANDBOX)
    assert viewer.ask("lesson", {"slug": "one-leader", "step": "claim"})["title"].startswith("⟦")
    joined = viewer.ask("open", {"scenario": "overlap"})
    assert joined["title"].startswith("⟦")
    ending = fetch(server, f"/r/{joined['room']}/history?lang={TAG}").lines[-1]
    assert ending["title"] == joined["title"]
    assert client().ask("join", {"room": "none"})["error"]["sentence"] == NO_SANDBOX
