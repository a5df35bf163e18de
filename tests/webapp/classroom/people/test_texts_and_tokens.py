"""Typed text can't imitate other text, and a token only opens what it was made for."""

import pytest
from hypothesis import given
from hypothesis import strategies as st
from itsdangerous import URLSafeSerializer

from engine.model.commands import Write
from engine.model.outcomes import Refused
from tests.support.school import Hall
from webapp.classroom.model import commands as c
from webapp.classroom.model.commands import NAME_MAX, QUESTION_MAX, TOKEN_MAX
from webapp.classroom.people import admission
from webapp.classroom.people.access import Access, Tokens
from webapp.i18n.text_validation import MARKS_MAX, line, name
from webapp.rooms.requests import Rename, SendCommand
from webapp.server.requests import parse


@pytest.mark.parametrize(
    ("typed", "shown"),
    [
        ("Anna", "Anna"),
        ("  Anna \t Lena\n", "Anna Lena"),
        ("Zoë", "Zoë"),
        ("Zoe\u0308", "Zoë"),
        ("Ａｎｎａ", "Anna"),
        ("𝓐𝓷𝓷𝓪", "Anna"),
        ("李小龙", "李小龙"),
        ("नरेंद्र", "नरेंद्र"),
        ("שרה", "שרה"),
        ("มานี", "มานี"),
        ("O'Neill-Smith Jr.", "O'Neill-Smith Jr."),
        ("R2 D2", "R2 D2"),
        ("García Márquez, Gabriel José de la Concordia", "García Márquez, Gabriel José de la Concordia"),
        ("علی\u200cرضا", "علی\u200cرضا"),
        ("ශ්\u200dරී", "ශ්\u200dරී"),
    ],
)
def test_names_can_use_any_script(typed: str, shown: str) -> None:
    assert name(typed, NAME_MAX) == shown


@pytest.mark.parametrize(
    ("typed", "code"),
    [
        ("", "empty_text"),
        (" \u00a0\u2003 ", "empty_text"),
        ("...", "empty_text"),
        ("- - -", "empty_text"),
        ("a" * (NAME_MAX + 1), "long_text"),
        ("\ufdfa" * 4, "long_text"),
        ("An\u200bna", "hidden_text"),
        ("An\u200cna", "hidden_text"),
        ("An\u00adna", "hidden_text"),
        ("\u202eannA", "hidden_text"),
        ("Anna\u2066x\u2069", "hidden_text"),
        ("An\x00na", "hidden_text"),
        ("An\x1b[2Jna", "hidden_text"),
        ("An\ue000na", "hidden_text"),
        ("\U000e0041nna", "hidden_text"),
        ("\u3164", "hidden_text"),
        ("\uffa0\u115f", "hidden_text"),
        ("A\u034fnna", "hidden_text"),
        ("\u0301Anna", "hidden_text"),
        ("A" + "\u0316" * (MARKS_MAX + 1), "hidden_text"),
        ("A" + "\u20dd" * (MARKS_MAX + 1), "hidden_text"),
        ("Anna ✓", "name_characters"),
        ("\u2800", "hidden_text"),
        ("🙂", "name_characters"),
        ("<b>Anna</b>", "name_characters"),
        ("Anna; DROP", "name_characters"),
        ("{name}", "name_characters"),
        ("Anna\u2215x", "name_characters"),
    ],
)
def test_names_with_hidden_characters_are_refused(typed: str, code: str) -> None:
    with pytest.raises(Refused) as refused:
        name(typed, NAME_MAX)
    assert (refused.value.code, refused.value.field) == (code, "name")


def test_a_name_that_looks_like_another_is_taken(hall: Hall) -> None:
    hall.join("Anna")
    hall.join("Ben")
    for typed in ("ANNA", "anna", "Аnnа", "ΑΝΝΑ", "АNNА", "Ａnna", "ａｎｎａ", " Anna "):
        with pytest.raises(Refused, match="name_taken"):
            hall.join(typed)
        assert hall.refused(hall.teacher, c.EditMember("m2", typed, "")) == "name_taken"
        # Anna herself may have another spelling.
        hall.teach(c.EditMember("m1", typed, ""))


def test_names_that_look_different_are_free(hall: Hall) -> None:
    for nickname in ("Jose", "José", "Anna", "Anne", "Eli", "Ell", "Иван", "Ivan", "Νίκος", "Nikos", "10", "IO"):
        hall.join(nickname)


@pytest.mark.slow
@given(st.text(max_size=60))
def test_normalizing_a_text_twice_changes_nothing(typed: str) -> None:
    for clean in (lambda text: name(text, NAME_MAX), lambda text: line(text, "text", QUESTION_MAX)):
        try:
            shown = clean(typed)
        except Refused:
            continue
        assert shown == clean(shown)
        assert shown.strip() == shown != ""
        assert shown.isprintable()


def test_no_text_of_a_request_can_have_hidden_characters() -> None:
    def sent(key: str, value: str) -> tuple[str, str]:
        request = parse(SendCommand, ({"command": {"type": "write", "client": "A", "key": key, "value": value}},))
        assert isinstance(request.command, Write)
        return request.command.key, request.command.value

    assert sent(" x ", "two\n words") == ("x", "two words")
    for shown in ("שרה", "نعم", "👩🏽‍💻 ❤️‍🔥"):
        assert sent("x", shown) == ("x", shown)
    for hidden in ("pa\u200bid", "\u202ediap", "paid\u200d", "🙂\u200d", "\u200d🙂", "\ud800"):
        for field, texts in ("command.key", (hidden, "a")), ("command.value", ("a", hidden)):
            with pytest.raises(Refused, match="hidden_text") as refused:
                sent(*texts)
            assert refused.value.field == field
    with pytest.raises(Refused, match="invalid"):
        sent("x", " \u00a0 ")
    with pytest.raises(Refused, match="hidden_text"):
        parse(Rename, ({"room": "x", "name": "main\u2066"},))


def test_codes_can_be_typed_in_any_usual_way() -> None:
    drawn = {admission.new_code() for _ in range(500)}
    # Codes are random, so about one run in 1,000 draws the same one twice. Three such pairs would be a fault.
    assert len(drawn) >= 498
    assert all(len(code) == admission.CODE_LENGTH and set(code) <= set(admission.CODE_LETTERS) for code in drawn)
    assert not set(admission.CODE_LETTERS) & set("0O1IL5S2Z8BAEU")
    for typed in ("CDF-GHJ", " cdf ghj\n", "cdfghj", "C.D.F.G.H.J"):
        assert admission.as_typed(typed) == "CDFGHJ"
    assert admission.as_typed("C'; DROP TABLE classes") == "CDROPTABLECLASSES"


def test_an_invalid_code_opens_nothing(hall: Hall) -> None:
    code = hall.code
    assert hall.classes.by_code(code.lower())
    for typed in ("", code[:-1], code + "C", "%", "' OR 1=1 --", "\u0000", "Ｃ" * 6, "x" * 10_000):
        with pytest.raises(Refused, match="unknown_code"):
            hall.classes.by_code(typed)


def accesses(hall: Hall) -> list[Access]:
    """One valid access of each kind."""
    class_id, teacher, _ = hall.open()
    student = hall.classes.access(hall.classes.join(class_id, admission.JoinRequest("Anna")))
    return [teacher, Access(class_id, "viewer", token_id=teacher.token_id), student]


def test_tokens_give_the_access_they_were_made_for(hall: Hall) -> None:
    for access in accesses(hall):
        token = hall.classes.tokens.sign(access)
        assert len(token) <= TOKEN_MAX
        assert hall.classes.access(token) == access
        # Tokens still work after a restart.
        assert hall.restart().access(token) == access


def test_a_changed_token_is_invalid(hall: Hall) -> None:
    others = [hall.classes.tokens.sign(access) for access in accesses(hall)]
    for access in accesses(hall):
        token = hall.classes.tokens.sign(access)
        forged = [token[:length] for length in range(len(token))]
        forged += [token + "A", token * 2, token.swapcase(), token[::-1], f" {token}", token.replace(".", "", 1)]
        # Skip the signature's last letter, because some of its bits don't matter.
        for place in range(len(token) - 1):
            other = "A" if token[place] != "A" else "B"
            forged.append(token[:place] + other + token[place + 1 :])
        for other_key in others:
            payload, _, signature = other_key.partition(".")
            forged += [f"{payload}.{token.partition('.')[2]}", f"{token.partition('.')[0]}.{signature}"]
        for forgery in forged:
            with pytest.raises(Refused, match="bad_token"):
                hall.classes.access(forgery)


@pytest.mark.slow
@given(st.one_of(st.text(max_size=200), st.binary(max_size=100).map(lambda some: some.decode("latin-1"))))
def test_garbage_is_not_a_token(text: str) -> None:
    with pytest.raises(Refused, match="bad_token"):
        Tokens(b"s" * 32).read(text)


def test_tokens_with_another_secret_or_purpose_are_invalid(hall: Hall) -> None:
    for access in accesses(hall):
        with pytest.raises(Refused, match="bad_token"):
            hall.classes.access(Tokens(b"another site's secret").sign(access))
    secret = hall.classes.store.secret("class tokens")
    assert secret != hall.classes.store.secret("something else")
    assert len(secret) == 32
    for salt, payload in (("other", [access.class_id, "t", 0]), ("class", "o"), ("class", [access.class_id, "x", 0])):
        with pytest.raises(Refused, match="bad_token"):
            hall.classes.access(str(URLSafeSerializer(secret, salt=salt).dumps(payload)))


def test_tokens_for_a_deleted_class_open_nothing(hall: Hall) -> None:
    every = accesses(hall)
    hall.classes.delete(every[0].class_id)
    for classes in (hall.classes, hall.restart()):
        for access in every:
            with pytest.raises(Refused, match="unknown_class"):
                classes.access(classes.tokens.sign(access))
