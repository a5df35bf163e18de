"""A class belongs to the account that created it."""

import pytest
from flask import Flask

from tests.support.accounts import MakeSite, Person
from webapp.classroom.registry import Classes

pytestmark = pytest.mark.slow


def listed(person: Person, token: str) -> dict:
    received = person.ask("/classes/mine", "POST", tokens=[token]).json
    assert len(received) == 1
    return received[0]


def test_only_signed_in_teachers_can_start_a_class(site: Flask) -> None:
    visitor = Person(site)
    answer = visitor.ask("/classes", "POST", title="Monday")
    assert answer.status_code == 403
    assert answer.json["error"]["code"] == "sign_in_first"
    assert site.extensions["site"][Classes].store.all_classes() == []
    assert visitor.ask("/account/classes").json["error"]["code"] == "sign_in_first"
    assert visitor.enter("Starter").start_class()["token"]


def test_students_need_no_account(site: Flask) -> None:
    made = Person(site).enter("With students").start_class()
    student = Person(site)
    answer = student.ask(f"/classes/{made['class_id']}/members", "POST", code=made["code"], name="Mia")
    assert answer.status_code == 200
    assert answer.json["token"]
    assert student.client.get_cookie("quorumscope_session") is None


def test_on_another_device_the_classes_have_working_tokens(site: Flask) -> None:
    first = Person(site).enter("Two devices")
    made = [first.start_class(title)["class_id"] for title in ("Monday", "Tuesday")]
    second = Person(site)
    assert second.sign_in("Two devices").status_code == 303
    answer = second.ask("/account/classes")
    assert answer.headers["Cache-Control"] == "no-store"
    assert answer.json["account"]["name"] == "Two devices"
    found = second.classes()
    assert set(found) == set(made)
    received = [listed(second, found[class_id]) for class_id in made]
    assert [summary["title"] for summary in received] == ["Monday", "Tuesday"]
    assert second.ask(f"/classes/{made[0]}", "DELETE", found[made[0]]).status_code == 200
    assert set(first.classes()) == {made[1]}


def test_you_cannot_get_classes_of_another_account(site: Flask) -> None:
    mine, other = Person(site).enter("Mine"), Person(site).enter("Other")
    made = mine.start_class()
    assert other.classes() == {}
    # Knowing the teachers' token isn't enough. Otherwise, revoking it later wouldn't help.
    answer = other.ask(f"/classes/{made['class_id']}/account", "POST", made["token"])
    assert answer.status_code == 409
    assert answer.json["error"]["code"] == "class_has_account"
    assert other.classes() == {}
    assert set(mine.classes()) == {made["class_id"]}


def test_the_account_has_the_current_token_after_the_link_is_replaced(site: Flask) -> None:
    mine = Person(site).enter("Replaced")
    made = mine.start_class()
    class_id, token = made["class_id"], made["token"]
    for _ in range(2):
        new = mine.ask(f"/classes/{class_id}/commands", "POST", token, command={"type": "replace_link"}).json["token"]
        assert listed(mine, token)["error"]["code"] == "revoked"
        token = mine.classes()[class_id]
        assert mine.ask(f"/classes/{class_id}", "GET", token).json["link"] == new


def test_a_class_from_this_browser_can_be_added_to_the_account(make_site: MakeSite, tmp_path) -> None:
    before = Person(make_site(tmp_path, accounts="none")).start_class()
    site = make_site(tmp_path)
    path, known = f"/classes/{before['class_id']}/account", site.extensions["site"][Classes]
    viewer = known.link(before["class_id"], known.state(before["class_id"]), "viewer")
    visitor, mine = Person(site), Person(site).enter("Adopter")
    assert visitor.ask(path, "POST", before["token"]).json["error"]["code"] == "sign_in_first"
    assert mine.ask(path, "POST").json["error"]["code"] == "not_in_class"
    assert mine.ask(path, "POST", "forged").json["error"]["code"] == "bad_token"
    assert mine.ask(path, "POST", viewer).json["error"]["code"] == "viewers_cannot_act"
    assert mine.ask("/classes/another/account", "POST", before["token"]).json["error"]["code"] == "bad_token"
    assert mine.classes() == {}
    for _ in range(2):
        assert mine.ask(path, "POST", before["token"]).status_code == 200
    assert set(mine.classes()) == {before["class_id"]}


def test_other_sites_cannot_add_a_class_to_your_account(site: Flask) -> None:
    mine = Person(site).enter("Across")
    crossing = {"Origin": "https://evil.example", "Sec-Fetch-Site": "cross-site"}
    for path in ("/classes", "/classes/x/account"):
        answer = mine.client.post(path, json={"title": "Theirs"}, headers=crossing)
        assert answer.status_code == 403
    plain = mine.client.post("/classes", data='{"title": "Theirs"}', content_type="text/plain")
    assert plain.status_code == 400
    assert mine.classes() == {}


def test_deleting_the_account_keeps_the_classes_for_everyone_with_a_link(site: Flask) -> None:
    mine = Person(site).enter("Leaving")
    made = mine.start_class()
    link = mine.ask(f"/classes/{made['class_id']}", "GET", made["token"]).json["link"]
    mine.get("/account")
    assert "Your account has 1 class" in mine.page
    assert mine.post("/account/delete", password="not the one").status_code == 403
    assert mine.problem == "Wrong password."
    assert mine.post("/account/delete", password="correct horse battery").location == "/account"
    assert mine.name is None
    assert Person(site).sign_in("Leaving").status_code == 403
    assert listed(mine, made["token"])["error"]["code"] == "signed_out"
    assert listed(mine, link)["id"] == made["class_id"]
    # The class has no account now, and the name is free.
    heir = Person(site).enter("Leaving")
    assert heir.classes() == {}
    assert heir.ask(f"/classes/{made['class_id']}/account", "POST", link).status_code == 200


def test_replacing_a_leaked_link_can_take_the_class_from_an_account_that_added_it(
    make_site: MakeSite, tmp_path
) -> None:
    made = Person(make_site(tmp_path, accounts="none")).start_class()
    site = make_site(tmp_path)
    teacher, thief = Person(site), Person(site).enter("Thief")
    path, token = f"/classes/{made['class_id']}", made["token"]
    thief.ask(f"{path}/account", "POST", token)
    assert [person.ask(path, "GET", token).json["other_account"] for person in (teacher, thief)] == ["Thief", None]
    for removes in (False, True):
        command = {"type": "replace_link", "account": removes}
        token = teacher.ask(f"{path}/commands", "POST", token, command=command).json["token"]
        assert bool(thief.classes()) != removes


def test_a_leaked_link_cannot_take_a_class_from_the_account_that_created_it(site: Flask) -> None:
    creator, thief = Person(site).enter("Creator"), Person(site).enter("Usurper")
    made = creator.start_class()
    path, token = f"/classes/{made['class_id']}", made["token"]
    for person in (creator, thief):
        person.ask(f"{path}/account", "POST", token)
    assert thief.ask(path, "GET", token).json["other_account"] is None
    thief.ask(f"{path}/commands", "POST", token, command={"type": "replace_link", "account": True})
    assert set(creator.classes()) == {made["class_id"]}
