"""Only its members can read anything from a class. What a class shares is public."""

from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing, contextmanager

import pytest
import requests

from tests.support.accounts import PASSWORD
from tests.support.classroom import Person, call, code_of, new_class
from tests.support.fixtures import serve
from tests.support.jobs import wait_until
from tests.support.routes import FOR_STUDENTS, FullClass, FullSite, class_commands, reaches_a_class
from tests.support.server import Server
from webapp.classroom.people.cookies import PRIORITY
from webapp.server.requests import http_status

Make = Callable[..., Person]

# All HTTP paths that return a room's data.
TELLING = (
    "r/{room}/history",
    "r/{room}/log.jsonl",
    "r/{room}/operations.jsonl",
    "r/{room}/player.html",
    "r/{room}/inspect?node=n1",
    "r/{room}/ring?key=x",
    "staleness?room={room}&trials=10",
)


@pytest.fixture
def rooms(server: Server, person: Make) -> dict[str, str]:
    """The class cluster, Anna's copy, a branch of it, and access tokens. Each room has a secret write."""
    own_class = new_class(server)
    own_class.go_live()
    teacher = person(own_class.token)
    teacher.join(teacher.view["stage"])
    teacher.do("write", client="A", key="x", value="secret")
    anna, ben = own_class.join("Anna"), own_class.join("Ben")
    student = person(anna)
    teacher.mode("solo")
    student.until(lambda: student.own["mode"] == "solo")
    copy = student.takes_place()
    branch = student.enter("fork", at_us=0)["room"]
    return {
        "class": own_class.id,
        "stage": teacher.view["stage"],
        "copy": copy,
        "branch": branch,
        "teacher": own_class.token,
        "anna": anna,
        "ben": ben,
        "viewer": own_class.projector,
    }


def reads(server: Server, path: str, token: str | None) -> str:
    """Return the error code, or "" if the token allows reading this path."""
    answer = call(server, "GET", path, token=token)
    if answer.status == 200:
        return ""
    assert answer.status in (401, 403), (path, answer.status)
    assert "secret" not in answer.text
    return str(answer.error["code"])


@pytest.mark.slow
def test_reading_a_room_over_http_needs_the_right_token(server: Server, rooms: dict[str, str]) -> None:
    visitor = new_class(server)
    other = visitor.join("Anna")
    for place in ("stage", "copy", "branch"):
        for path in TELLING:
            url = path.format(room=rooms[place])
            for nobody in (None, other, visitor.token):
                assert reads(server, url, nobody) == "not_in_class", (url, nobody)
            assert reads(server, url, "garbage") == "bad_token"
        # All paths use the same check, so test the rest with the cheapest one.
        url = f"r/{rooms[place]}/log.jsonl"
        assert reads(server, url, rooms["teacher"]) == ""
        assert reads(server, url, rooms["anna"]) == ""
        for who in ("ben", "viewer"):
            assert reads(server, url, rooms[who]) == ("" if place == "stage" else "not_your_room")
    for path in TELLING:
        assert reads(server, path.format(room=rooms["stage"]), rooms["ben"]) == "", path


def test_pages_contain_nothing_from_a_room(server: Server, rooms: dict[str, str]) -> None:
    for place in ("stage", "copy"):
        answer = call(server, "GET", f"r/{rooms[place]}")
        assert (answer.status, answer.headers["location"]) == (302, f"/class/{rooms['class']}/live")
        for path in ("embed", "run"):
            assert "secret" not in call(server, "GET", f"{path}/{rooms[place]}").text
    for path in ("teach/{}", "teach/{}/live", "teach/{}/chapter", "class/{}", "class/{}/live", "class/{}/projector"):
        answer = call(server, "GET", path.format(rooms["class"]))
        assert answer.status == 200
        assert "secret" not in answer.text
        assert "Anna" not in answer.text
        assert call(server, "GET", path.format("nosuchclass")).status == 404


def test_outsiders_cannot_enter_over_the_socket(server: Server, person: Make, rooms: dict[str, str]) -> None:
    visitor = new_class(server)
    for outsider in (person(), person(visitor.token), person(visitor.join("Anna"))):
        for place in ("stage", "copy", "branch"):
            for event in ("join", "peek", "copy"):
                assert code_of(outsider.ask(event, {"room": rooms[place]})) == "not_in_class"
        assert not outsider.frames
    free = person()
    free.open()
    for event in ("join", "peek", "copy"):
        assert code_of(free.ask(event, {"room": rooms["stage"]})) == "not_in_class"
    # You can only see a branch tree from inside.
    assert code_of(free.ask("rename", {"room": rooms["branch"], "name": "x"})) == "other_branch_tree"
    visitor.go_live()
    teacher = person(visitor.token)
    assert code_of(teacher.asks("set_stage", room=rooms["stage"])) == "other_class"
    assert code_of(teacher.asks("set_stage", room=free.room)) == "other_class"


def test_students_cannot_make_a_room_of_the_class_public(server: Server, person: Make, rooms: dict[str, str]) -> None:
    student = person(rooms["anna"])
    made = student.enter("copy", room=rooms["copy"])["room"]
    branch = student.enter("fork", at_us=0)["room"]
    for room in (made, branch):
        assert reads(server, f"r/{room}/log.jsonl", None) == "not_in_class"
        assert code_of(person().ask("join", {"room": room})) == "not_in_class"


def test_removed_students_get_no_more_messages(server: Server, person: Make, rooms: dict[str, str]) -> None:
    teacher, student, other_tab = person(rooms["teacher"]), person(rooms["anna"]), person(rooms["anna"])
    for tab in (student, other_tab):
        tab.join(rooms["branch"])
    teacher.does("remove_members", members=["m1"])
    for tab in (student, other_tab):
        tab.until(lambda tab=tab: bool(tab.access_errors))
        assert tab.access_errors[0]["code"] == "removed"
        assert code_of(tab.command("crash", node="n1")) == "not_in_a_room"
        assert tab.refused("raise_hand", up=True) == "not_in_class"
        for event in ("join", "peek", "copy"):
            assert code_of(tab.ask(event, {"room": rooms["branch"]})) == "not_in_class"
        assert code_of(tab.enter_class(rooms["anna"])) == "removed"
    frames = len(student.frames)
    teacher.join(rooms["branch"])
    teacher.do("write", client="A", key="x", value="secret")
    teacher.until(lambda: any(operation["value"] == "secret" for operation in teacher.operations()))
    assert len(student.frames) == frames
    assert reads(server, f"r/{rooms['copy']}/log.jsonl", rooms["anna"]) == "removed"


@pytest.mark.slow
def test_a_shared_recording_is_public(server: Server, person: Make, rooms: dict[str, str]) -> None:
    teacher = person(rooms["teacher"])
    stage = teacher.join(rooms["stage"])["room"]
    # Make all commands different, so that the log doesn't compress into a link.
    for number in range(2, 202):
        noise = {"loss": 1 / number, "duplicate": number**0.5 % 1, "reorder": number**0.3 % 1}
        teacher.do("link", source="n1", target="n2", **noise)
    run = teacher.ask("share", {})["run"]
    assert run is not None
    visitor = person()
    assert visitor.ask("peek", {"room": run})["accepted"]
    assert visitor.enter("copy", room=run)["room"] not in (run, stage)
    assert reads(server, f"r/{run}/log.jsonl", None) == ""
    assert code_of(visitor.ask("join", {"room": run})) == "is_recording"
    # Members of this class and of others can see it, too.
    for token in (rooms["ben"], rooms["viewer"], new_class(server).token):
        assert person(token).ask("peek", {"room": run})["accepted"]
        assert reads(server, f"r/{run}/log.jsonl", token) == ""
    # It can't be entered, so it can't become the class cluster.
    assert teacher.refused("set_stage", room=run) == "is_recording"
    assert code_of(teacher.ask("join", {"room": run})) == "is_recording"
    assert person(rooms["teacher"]).view["stage"] == stage


def test_viewers_see_only_the_class_cluster(server: Server, person: Make, rooms: dict[str, str]) -> None:
    viewer = person(rooms["viewer"])
    viewer.join(rooms["stage"])
    assert viewer.own["role"] == "viewer"
    assert viewer.rows == []
    for place in ("copy", "branch"):
        assert code_of(viewer.ask("peek", {"room": rooms[place]})) == "not_your_room"
    teacher = person(rooms["teacher"])
    token = teacher.does("replace_link")["token"]
    assert person(token).own["role"] == "teacher"
    assert person(rooms["anna"]).own["name"] == "Anna"
    viewer.until(lambda: bool(viewer.access_errors))
    assert viewer.access_errors[0]["code"] == "revoked"
    assert code_of(viewer.ask("resync", {})) == "not_in_a_room"
    assert code_of(viewer.enter_class(rooms["viewer"])) == "revoked"


def routes(method: str, rules: str) -> set[str]:
    return {f"{method} {rule}" for rule in rules.split()}


# Each route of a site is in exactly one of the following sets.

PUBLIC = routes("GET", """
    / /challenges /challenges/<slug> /course /course/<name> /course/<name>/questions /course/rules /docs/
    /docs/<path:path> /doctor /embed /embed/quorum-scope.js /embed/scenario/<name> /examples /glossary /guarantees
    /guarantees/counterexample /healthz /incidents/<name> /join /lab /lab/<name> /linearizability
    /metrics /privacy /python /python/<version>/<name> /question /question/answer /readyz /robots.txt /run
    /sandbox /scenario/<name> /scenarios/<name>/history /search /sitemap.xml /static/<version>/<path:filename>
    /words/<version>/<language>/<path:script>.<suffix> /lti/jwks /lti/login /account/sign-up /account/new-password
    /account/oidc /account/oidc/callback /network /hints/<slug>.json /course/on-call /console /lti/proof /lti/register
    /worksheet
""") | routes("POST", """
    /challenges/attack /challenges/design /embed-history /history /linearizability/check /search
    /lti/login /ticket
""") | {"GET /account/<any('password', 'sign-out', 'sign-out-everywhere', 'delete'):_form>"}  # fmt: skip

# Anyone can open these, and their scripts then need a token.
PAGES = routes("GET", """
    /account /teach /teach/<class_id> /teach/<class_id>/chapter /teach/<class_id>/live /teach/<class_id>/live/<slug>
    /class/<class_id> /class/<class_id>/live /class/<class_id>/live/<slug> /class/<class_id>/projector
    /class/<class_id>/questions/<chapter> /join/<code> /join/<code>/qr.svg /r/<room_id> /run/<run_id> /embed/<room_id>
    /lessons/<slug> /lessons/<slug>/prose /embed/lessons/<slug> /teach/<class_id>/lessons/<slug>
    /teach/<class_id>/lectures/<lecture> /class/<class_id>/lectures/<lecture> /class/<class_id>/frame
    /lessons/<slug>/words/<step>
""")  # fmt: skip

OF_ROOMS = routes("GET", """
    /r/<room>/history /r/<room>/inspect /r/<room>/log.jsonl /r/<room>/operations.jsonl /r/<room>/ring /staleness
    /r/<room>/player.html
""")  # fmt: skip

FOR_TEACHERS = routes("GET", """
    /classes/<class_id> /classes/<class_id>/chapters/<chapter_id> /classes/<class_id>/code.zip
    /classes/<class_id>/export /classes/<class_id>/members/<member>
    /classes/<class_id>/members/<member>/results /classes/<class_id>/results /classes/<class_id>/results.csv
    /classes/<class_id>/lectures/<lecture> /classes/<class_id>/gradebook
    /classes/<class_id>/lessons/<slug> /classes/<class_id>/lessons/<slug>/runs/<step>
""") | routes("POST", """
    /classes/<class_id>/account /classes/<class_id>/chapters /classes/<class_id>/chapters/<chapter_id>
    /classes/<class_id>/commands /classes/<class_id>/lesson /classes/<class_id>/question
    /classes/<class_id>/sandbox /classes/<class_id>/overlays /classes/<class_id>/gradebook
""") | routes("DELETE", "/classes/<class_id> /classes/<class_id>/members/<member>")  # fmt: skip

ACCOUNT_FORMS = routes("POST", """
    /account /account/delete /account/new-password /account/password /account/sign-out /account/sign-out-everywhere
    /account/sign-up
""")  # fmt: skip

STUDENTS_ROUTES = FOR_STUDENTS - class_commands().keys()
FOR_MEMBERS = routes("GET", """
    /classes/<class_id>/item /classes/<class_id>/overlays/<content_id> /classes/<class_id>/me
""") | routes("POST", "/classes/<class_id>/session /classes/<class_id>/link")  # fmt: skip
FOR_TEACHERS_AND_STUDENTS = {"GET /classes/<class_id>/polls/<number>/cluster"}
WITH_TOKEN_IN_BODY = routes("POST", "/classes /classes/mine")
WITH_CODE = routes("POST", "/classes/find /classes/<class_id>/members")
WITH_LAUNCH = routes("POST", """
    /lti/launch /lti/teacher /class/<class_id>/lti /class/<class_id>/lti/student /class/<class_id>/lti/teacher
""")  # fmt: skip
SIGNING_OUT = {"GET /sign-out", "DELETE /account/session", "POST /classes/cookies"}
WITH_STUBS = {"POST /classes/<class_id>/sign-out"}
WITH_SESSION = {"GET /account/classes"}

ROLE_ERRORS = {"teacher": "students_only", "student": "teachers_only", "viewer": "viewers_cannot_act"}


class Guarded(FullClass):
    """A class with tokens of all kinds.

    Attributes:
        valid: A token for each role.
        invalid: The error code for each token that gives no access by HTTP.
        cookies: Those that the site sets for the valid tokens, and the teacher's session.
    """

    def __init__(self, site: FullSite, server: Server) -> None:
        super().__init__(site, server, site.sign_up("Grace"))
        known = self.known
        # Someone says that they're Annabel. They're the student who tries everything, even to confirm that.
        claimant = self.send("POST /classes/<class_id>/members", "").json()["token"]
        replaced, merged, removed, erased = map(known.join, ("Ben", "Benjamin", "Cleo", "Dev"))
        known.do("merge_members", member="m4", into="m3")
        known.do("replace_member_link", member="m3")
        known.do("remove_members", members=["m5"])
        known.ask("DELETE", "members/m6")
        revoked = known.token, known.projector, known.ask("GET")["next_token"]
        known.token = known.do("replace_link", next_token=known.ask("GET")["next_token"])["token"]
        signed_out = known.ask("POST", "session")["token"]
        ended_link = known.ask("POST", "link", {"tokens": [known.token]})["next_link"]
        known.ask("POST", "sign-out", {"tokens": [signed_out, ended_link]})
        self.other = other = FullClass(site, server, site.sign_up("Mallory"))
        self.foreign = other.known.token, other.known.projector, other.student
        self.valid = {"teacher": known.token, "student": claimant, "viewer": known.projector}
        self.invalid = {
            "": "not_in_class",
            signed_out: "signed_out",
            ended_link: "link_ended",
            **dict.fromkeys((removed, erased), "removed"),
            **dict.fromkeys((replaced, merged), "unknown_student"),
            **dict.fromkeys(revoked, "revoked"),
            **dict.fromkeys((*self.foreign, known.token[:-4] + "AAAA"), "bad_token"),
        }
        self.cookies = dict(self.session)
        keep = [{"token": token} for token in self.valid.values()]
        self.cookies |= requests.post(f"{server.address}classes/cookies", json={"keep": keep}).cookies.get_dict()
        assert len(self.cookies) == len({*self.session, *self.valid, PRIORITY})
        self.cookies |= {f"quorumscope_class.{known.id}.{role}": token for role, token in self.valid.items()}

    def refusals(self, action: str) -> dict[str, str]:
        """Return the error code for each token that may not do this."""
        if action in OF_ROOMS:
            return self.invalid | dict.fromkeys(self.foreign, "not_in_class")
        allowed = {"student" if action in FOR_STUDENTS else "teacher"}
        if action in FOR_TEACHERS_AND_STUDENTS:
            allowed.add("student")
        others = () if action in FOR_MEMBERS else self.valid.keys() - allowed
        errors = ROLE_ERRORS | ({"student": "no_claim"} if action == "answer_claim" else {})
        return self.invalid | {self.valid[role]: errors[role] for role in others}

    @contextmanager
    def unchanged(self) -> Iterator[None]:
        before = self._contents()
        yield
        assert self._contents() == before

    def _contents(self) -> object:
        exported = self.known.ask("GET", "export")
        account = self.send("GET /account/classes", "", cookies=self.session).json()
        return exported["log"], [room["log"] for room in exported["rooms"]], account


@pytest.fixture(scope="module")
def guarded(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Guarded]:
    site = FullSite(tmp_path_factory.mktemp("site"))
    for server in serve(site.folder / "data", **site.settings):
        yield Guarded(site, server)


def test_every_route_has_a_rule(guarded: Guarded) -> None:
    provider = {f"QUORUMSCOPE_OIDC_{name}": "https://id.example" for name in ("ISSUER", "CLIENT_ID", "CLIENT_SECRET")}
    found = guarded.site.routes() | guarded.site.routes(QUORUMSCOPE_ACCOUNTS="oidc", **provider)
    of_classes = [*PAGES, *OF_ROOMS, *FOR_TEACHERS, *STUDENTS_ROUTES, *FOR_MEMBERS, *FOR_TEACHERS_AND_STUDENTS]
    of_classes += [*WITH_TOKEN_IN_BODY, *WITH_CODE, *WITH_LAUNCH, *WITH_SESSION, *WITH_STUBS]
    assert sorted(found) == sorted([*PUBLIC, *ACCOUNT_FORMS, *SIGNING_OUT, *of_classes])
    # The benchmark of a large class measures these.
    assert set(filter(reaches_a_class, found)) == {*of_classes}


@pytest.mark.slow
def test_every_route_refuses_everyone_who_may_not_use_it_whatever_their_cookies(guarded: Guarded) -> None:
    with guarded.unchanged():
        for route in sorted(OF_ROOMS | FOR_TEACHERS | STUDENTS_ROUTES | FOR_MEMBERS | FOR_TEACHERS_AND_STUDENTS):
            for token, code in guarded.refusals(route).items():
                answer = guarded.send(route, token, cookies=guarded.cookies)
                assert answer.status_code == 403, (route, code)
                assert answer.json()["error"]["code"] == code, route


@pytest.mark.slow
def test_no_page_has_anything_private_whatever_the_cookies(guarded: Guarded) -> None:
    with guarded.unchanged():
        for route in sorted(PAGES):
            answer = guarded.send(route, "", cookies=guarded.cookies)
            assert answer.ok, route
            for private in ("Annabel", "Secret", *guarded.valid.values()):
                assert private not in f"{answer.headers} {answer.text}", route
            assert guarded.known.code not in answer.text or "<code>" in route


def test_only_a_teacher_can_list_or_copy_a_class(guarded: Guarded) -> None:
    with guarded.unchanged():
        for token, code in guarded.refusals("POST /classes").items():
            if token not in ("", *guarded.foreign):
                copied = guarded.send("POST /classes", token, cookies=guarded.cookies).json()
                [listed] = guarded.send("POST /classes/mine", "", json={"tokens": [token]}).json()
                assert copied["error"]["code"] == listed["error"]["code"] == code
    assert guarded.send("POST /classes/mine", "", json={"tokens": []}, cookies=guarded.cookies).json() == []


def test_joining_needs_the_code_of_that_class(guarded: Guarded) -> None:
    with guarded.unchanged():
        for route in WITH_CODE:
            form = {"code": guarded.other.known.code, "name": "Eve"} if "members" in route else {"code": "AAAAAA"}
            assert guarded.send(route, "", json=form, cookies=guarded.cookies).json()["error"]["code"] == "unknown_code"


def test_an_account_needs_its_session_and_its_own_forms(guarded: Guarded) -> None:
    with guarded.unchanged():
        for route in (*WITH_SESSION, "POST /classes", "POST /classes/<class_id>/account"):
            assert guarded.send(route, guarded.known.token).json()["error"]["code"] == "sign_in_first"
        for route in WITH_SESSION:
            assert guarded.known.id in guarded.send(route, "", cookies=guarded.session).text
            assert guarded.known.id not in guarded.send(route, "", cookies=guarded.cookies | guarded.other.session).text
        form = {"name": "Grace", "password": PASSWORD, "new": f"new {PASSWORD}"}
        for route in ACCOUNT_FORMS:
            answer = guarded.send(route, "", data=form, cookies=guarded.cookies)
            assert answer.status_code == http_status("stale_form"), route


def test_a_launch_needs_the_platforms_signature_its_browser_and_the_teachers_consent(guarded: Guarded) -> None:
    site, class_id, enter = guarded.site, guarded.known.id, "POST /class/<class_id>/lti"
    with guarded.unchanged():
        assert guarded.send(enter, "", **site.launch(class_id, "Learner")).json()["error"]["code"] == "not_connected"
        page = site.teacher_page(class_id)
        assert page.submit("prove", step="use", class_id=class_id).status == 403
        not_teachers = {*guarded.invalid, *guarded.valid.values()} - {guarded.valid["teacher"], *guarded.foreign}
        for token in not_teachers:
            assert 400 <= page.prove(token).status < 500
    assert page.connect(guarded.known.token).status == 200
    used, forged, stolen = (site.launch(class_id, "Learner") for _ in range(3))
    assert "#student=" in guarded.send(enter, "", **used).headers["location"]
    forged["data"]["id_token"] = forged["data"]["id_token"][:-8] + "AAAAAAAA"
    stolen["cookies"] = guarded.cookies
    with guarded.unchanged():
        assert guarded.send("POST /lti/launch", "", **forged).json()["error"]["code"] == "bad_launch"
        for launch in (used, forged, stolen, {}):
            assert guarded.send(enter, "", **launch).json()["error"]["code"] == "bad_launch"
        of_other_class = guarded.send(enter, "", **site.launch(guarded.other.known.id, "Learner"))
        assert of_other_class.json()["error"]["code"] == "no_chapter_in_link"
        for token in not_teachers:
            assert not guarded.send(f"{enter}/teacher", "", data={"token": token, "step": "use"}).ok


@pytest.mark.slow
def test_every_command_refuses_everyone_who_may_not_send_it(guarded: Guarded) -> None:
    with ExitStack() as stack:
        # A connection whose token was refused is in no class. The others are in their own.
        tokens = (*guarded.invalid, *guarded.valid.values())
        lines = {token: stack.enter_context(closing(Person(guarded.known.server))) for token in tokens}
        for token in filter(None, tokens):
            entered = lines[token].enter_class(token)
            assert token in (*guarded.valid.values(), *guarded.foreign) or code_of(entered) == guarded.invalid[token]
        wait_until(lambda: any(row["attended"] for row in guarded.known.ask("GET", "results")["students"]))
        stack.enter_context(guarded.unchanged())
        for kind, fields in class_commands().items():
            for token, code in guarded.refusals(kind).items():
                answer = guarded.known.call("POST", "commands", {"command": {"type": kind, **fields}}, token)
                assert (answer.status, answer.error["code"]) == (400 if code == "no_claim" else 403, code), kind
                if token not in guarded.foreign:
                    expected = "not_in_class" if token in guarded.invalid else code
                    assert lines[token].refused(kind, **fields) == expected
                elif kind != "replace_link":
                    lines[token].asks(kind, **fields)
        assert not lines[guarded.valid["student"]].own["hand"]


def test_replacing_a_students_link_disconnects_them(server: Server, person: Make) -> None:
    known = new_class(server)
    student = person(known.join("Anna"))
    known.do("replace_member_link", member="m1")
    student.until(lambda: bool(student.access_errors))
    assert student.refused("raise_hand", up=True) == "not_in_class"
    assert person(known.ask("GET", "members/m1/results")["token"]).own["name"] == "Anna"
