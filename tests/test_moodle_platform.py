"""The test platform says what the real Moodle said, in every recorded exchange. The product has no part in this."""

import json
import time
from collections.abc import Iterator
from datetime import datetime
from typing import Any
from urllib.parse import parse_qsl, urlsplit

import pytest
import requests
from joserfc import jwt
from joserfc.jwk import KeySet

from tests.support.moodle import Moodle
from tests.support.moodle.claims import LTI
from tests.support.moodle.model import EDIT_COLUMNS, RECORDED, RECORDED_LATER, Activity, Course, Json
from tests.support.oidc_provider import rsa_key

ALL_SCOPES = RECORDED["registration"]["request"]["scope"]
MANUAL, DYNAMIC = "manualClientId0", "dynamicClientId"


def signed_by_tool(claims: Json, key: str = "tool") -> str:
    now_s = int(time.time())
    return jwt.encode({"alg": "RS256", "kid": "one"}, claims | {"iat": now_s - 30, "exp": now_s + 300}, rsa_key(key))


def as_recorded(answer: requests.Response) -> Json:
    body = answer.json() if answer.text.startswith(("[", "{")) else answer.text
    link = {"link": answer.headers["Link"].encode("latin-1").decode()} if "Link" in answer.headers else {}
    return {"status": answer.status_code, "content_type": answer.headers["Content-Type"], "body": body, **link}


def ask_for_token(moodle: Moodle, client_id: str, scope: str = ALL_SCOPES, key: str = "tool") -> requests.Response:
    assertion = signed_by_tool({"sub": client_id}, key)
    form = {"grant_type": "client_credentials", "client_assertion": assertion, "scope": scope}
    return requests.post(moodle.urls.script("token"), form)


def access_token(moodle: Moodle, client_id: str = DYNAMIC) -> str:
    return ask_for_token(moodle, client_id).json()["access_token"]


def send(request: Json, token: str) -> Json:
    headers = request.get("headers", {}) | {"Authorization": f"Bearer {token}"}
    return as_recorded(requests.request(request["method"], request["url"], json=request.get("body"), headers=headers))


def register(moodle: Moodle, *bodies: Json) -> list[Json]:
    """Send these registrations with one token, and return the answers."""
    query = dict(parse_qsl(urlsplit(moodle.registration_url("https://tool.example.org/", DYNAMIC)).query))
    assert query | {"registration_token": "REMOVED"} == moodle.localized(RECORDED["registration"]["query"])
    configuration = as_recorded(requests.get(query["openid_configuration"]))
    assert configuration == moodle.localized(RECORDED["registration"]["openid_configuration"])
    request = {"method": "POST", "url": configuration["body"]["registration_endpoint"]}
    return [send(request | {"body": body}, query["registration_token"]) for body in bodies]


def authorization_query(login: dict[str, str]) -> dict[str, str]:
    fixed = {"scope": "openid", "response_type": "id_token", "response_mode": "form_post", "nonce": "example-nonce"}
    return login | fixed | {"redirect_uri": login["target_link_uri"]}


def launched(moodle: Moodle, claims: Json) -> Json:
    """Return the claims that a tool gets."""
    form = moodle.authorize(authorization_query(moodle.login(claims).fields))
    token = jwt.decode(form.fields["id_token"], KeySet.import_key_set(requests.get(moodle.urls.script("certs")).json()))
    assert token.header | {"kid": "REMOVED"} == RECORDED["id_token_header"]
    return token.claims


def timeless(claims: Json) -> Json:
    return claims | {"iat": 0, "exp": claims["exp"] - claims["iat"]}


@pytest.fixture
def new_moodle() -> Iterator[Moodle]:
    with Moodle() as moodle:
        moodle.fetch_keys = lambda _: {"keys": [rsa_key("tool").as_dict(private=False)]}
        moodle.add_tool("https://quorum.example.org", MANUAL)
        yield moodle


@pytest.fixture
def moodle(new_moodle: Moodle) -> Moodle:
    """The platform after the same steps as the recorded one."""
    moodle, course = new_moodle, new_moodle.course
    chapters = {"Replication": "replication", "Own question": "c1", "Twice": "c2", "Leaver": "c3", "Unopened": "c4"}
    for title, chapter in chapters.items():
        moodle.add_activity(course, moodle.tools["1"], title, f"exampleClass.{chapter}")
    moodle.duplicate(moodle.activities["3"])

    register(moodle, RECORDED["registration"]["request"])
    tool = moodle.activate()
    for name in ("one_item", "several_items"):
        response = moodle.localized(RECORDED["deep_linking"][name]["response_claims"])
        moodle.save_deep_link(course, tool, signed_by_tool(response))

    copy = moodle.copy_course(course)
    moodle.enroll(copy, moodle.ben)
    restored = moodle.copy_course(copy)
    restored.title, restored.label = "Databases, next term copy 1", "DB2_1"
    moodle.import_course(course, moodle.add_course("Databases, imported"))
    moodle.import_course(course, moodle.add_course("Databases, merged"))
    moodle.unenroll(course, moodle.eve)
    return moodle


@pytest.fixture
def recorded(new_moodle: Moodle) -> Any:
    return new_moodle.localized(RECORDED)


def test_registration(new_moodle: Moodle, recorded: Json) -> None:
    request = recorded["registration"]["request"]
    without_keys = {name: value for name, value in request.items() if name != "jwks_uri"}
    answers = register(new_moodle, without_keys, request, request)
    names = ("answer_without_jwks_uri", "answer", "answer_to_a_second_use_of_the_token")
    assert answers == [recorded["registration"][name] for name in names]
    assert not new_moodle.tools["2"].is_active


def test_a_login_works_once(moodle: Moodle, recorded: Json) -> None:
    login = moodle.login(moodle.claims(moodle.teacher, moodle.activities["1"])).fields
    assert login == recorded["login_forms"]["activity"]
    answers = [requests.get(moodle.urls.script("auth"), authorization_query(login)) for _ in range(2)]
    assert ["id_token" in answer.text for answer in answers] == [True, False]


@pytest.mark.parametrize("tool", ["manual", "dynamic"])
def test_launches(moodle: Moodle, recorded: Json, tool: str) -> None:
    visitor = moodle.add_user("Visitor")
    moodle.enroll(moodle.course, visitor)
    for name, launch in recorded[f"launches_of_the_{tool}_tool"].items():
        user = moodle.users[launch["claims"]["sub"]]
        activity = moodle.activities[launch["claims"][f"{LTI}/resource_link"]["id"]]
        activity.opens_window = name == "student_in_a_new_window"
        if name == "teacher_after_course_reset":
            moodle.reset_course(moodle.course, "2027-05-01T14:01:53+00:00")
        claims = moodle.claims(user, activity, as_student=name == "teacher_switched_to_student")
        assert timeless(launched(moodle, claims)) == timeless(launch["claims"]), name


def test_deep_linking(moodle: Moodle, recorded: Json) -> None:
    claims = moodle.deep_linking_claims(moodle.teacher, moodle.course, moodle.tools["2"])
    assert moodle.login(claims).fields == recorded["login_forms"]["deep_linking"]
    assert timeless(launched(moodle, claims)) == timeless(recorded["deep_linking"]["request_claims"])

    # Outside the frame, a response looks successful, but adds nothing.
    before = len(moodle.activities)
    url = f"{moodle.urls.script('contentitem_return')}?course=2&id=2"
    response = recorded["deep_linking"]["one_item"]["response_claims"]
    assert "Successfully" in requests.post(url, {"JWT": signed_by_tool(response)}).text
    assert len(moodle.activities) == before
    for wrong in (signed_by_tool(response, "other"), signed_by_tool(response | {f"{LTI}/deployment_id": "1"})):
        assert requests.post(url, {"JWT": wrong}).status_code == 400


def test_access_tokens(moodle: Moodle, recorded: Json) -> None:
    answers = {
        "all_scopes": ask_for_token(moodle, DYNAMIC),
        "manual_tool_asks_for_all_scopes": ask_for_token(moodle, MANUAL),
        "manual_tool_asks_only_for_lineitem": ask_for_token(moodle, MANUAL, EDIT_COLUMNS),
    }
    text = json.dumps({name: as_recorded(answer) for name, answer in answers.items()})
    for token in moodle.access_tokens:
        text = text.replace(token, "REMOVED")
    assert json.loads(text) == recorded["access_token_answers"]
    assert ask_for_token(moodle, DYNAMIC, key="other").json() == {"error": "invalid_client"}


def test_line_items(moodle: Moodle, recorded: Json) -> None:
    for name, exchange in recorded["line_items"].items():
        token = access_token(moodle, MANUAL if name.startswith("manual") else DYNAMIC)
        assert send(exchange["request"], token) == exchange["answer"], name


def test_scores(moodle: Moodle, recorded: Json) -> None:
    def set_clock(timestamp: str) -> None:
        moodle.now = datetime.fromisoformat(timestamp).timestamp

    set_clock("2027-01-01T13:59:00+00:00")
    token = access_token(moodle)
    send(recorded["line_items"]["create_without_activity"]["request"], token)
    columns = dict(moodle.columns)
    steps_before = {
        "overridden_by_teacher": lambda: moodle.override(columns["8"], moodle.dev, 9),
        "locked_grade": lambda: moodle.lock(columns["8"], moodle.fay),
        "suspended_student": lambda: moodle.suspend(moodle.course, moodle.ben),
        "deleted_activity": lambda: moodle.delete(moodle.activities["9"]),
        "line_item_of_another_tool": lambda: moodle.override(columns["2"], moodle.dev, 10),
    }
    for name, exchange in recorded["scores"].items():
        request = exchange["request"]
        for result in exchange.get("results_afterward", ()):
            set_clock(result["timestamp"])
        if name in steps_before:
            steps_before[name]()
        assert send(request, "wrong" if name == "invalid_access_token" else token) == exchange["answer"], name

        user_id = request["body"]["userId"]
        grade = columns[request["url"].split("/")[-3]].grades.get(user_id)
        assert (grade and grade.points) == exchange["grade_afterward"], name
        if "results_afterward" in exchange:
            url = f"{request['url'].replace('/scores', '/results')}&user_id={user_id}"
            headers = {"Accept": "application/vnd.ims.lis.v2.resultcontainer+json"}
            results = send({"method": "GET", "url": url, "headers": headers}, token)
            assert results["body"] == exchange["results_afterward"], name


def test_members(moodle: Moodle, recorded: Json) -> None:
    moodle.suspend(moodle.course, moodle.ben)
    assert send(recorded["members"]["request"], access_token(moodle)) == recorded["members"]["answer"]


def test_an_outage_loses_a_score_and_a_lost_answer_does_not(moodle: Moodle, recorded: Json) -> None:
    request, token = recorded["scores"]["fully_graded"]["request"], access_token(moodle)
    moodle.is_down = True
    assert send(request, token)["status"] == 503
    assert moodle.grade(moodle.activities["7"], moodle.dev) is None

    moodle.is_down, moodle.answers_to_lose = False, 1
    with pytest.raises(requests.ConnectionError):
        send(request, token)
    assert moodle.grade(moodle.activities["7"], moodle.dev) == 3


# The later recordings


def get(moodle: Moodle, url: str, media_type: str) -> Json:
    headers = {"Accept": f"application/vnd.ims.{media_type}container+json"}
    return send({"method": "GET", "url": url, "headers": headers}, access_token(moodle))


def without_addresses(items: list[Json]) -> list[Json]:
    own = ("id", "scoreOf", "resourceLinkId", "ltiLinkId", "timestamp")
    return [{name: None if name in own else value for name, value in item.items()} for item in items]


@pytest.fixture
def course(moodle: Moodle) -> Course:
    course = moodle.add_course("Later")
    moodle.teacher.given_name = "Tess"
    for student in (moodle.dev, moodle.fay, moodle.ben):
        moodle.enroll(course, student)
    return course


def add_chapter(moodle: Moodle, course: Course, title: str, maximum: int) -> Activity:
    column = {"scoreMaximum": maximum, "resourceId": title.lower(), "tag": f"max={maximum}"}
    return moodle.add_content_item(course, moodle.tools["2"], {"title": title, "lineItem": column})


def columns(moodle: Moodle, course: Course) -> list[Json]:
    return get(moodle, moodle.urls.columns(course, moodle.tools["2"]), "lis.v2.lineitem")["body"]


def test_members_by_activity(moodle: Moodle, course: Course) -> None:
    recorded = RECORDED_LATER["members_by_activity"]

    def members(**restriction: Any) -> list[Json]:
        activity = add_chapter(moodle, course, "Quorums", 8)
        vars(activity).update(restriction)
        url = f"{moodle.urls.members(course, activity.tool)}?rlid={activity.id}"
        listed = get(moodle, url, "lti-nrps.v2.membership")["body"]["members"]
        return [{name: member[name] for name in ("status", "roles", "user_id", "name")} for member in listed]

    assert members() == with_our_ids(moodle, recorded["unrestricted"])
    assert members(group={moodle.dev.id}) == with_our_ids(moodle, recorded["only_for_the_group_of_dev"])
    assert members(is_hidden=True) == with_our_ids(moodle, recorded["hidden"])
    names = [member["name"] for member in members(from_s=time.time() + 60)]
    assert names == recorded["names_before_the_opening_date"]


def with_our_ids(moodle: Moodle, listed: Json) -> list[Json]:
    ids = {user.name: user.id for user in moodle.users.values()}
    return [member | {"user_id": ids[member["name"]]} for member in listed["members"]]


def test_a_reset_that_removes_all_items(moodle: Moodle, course: Course) -> None:
    recorded = RECORDED_LATER["reset_with_remove_all_items"]
    add_chapter(moodle, course, "Replication", 9)
    add_chapter(moodle, course, "Quorums", 8)
    before = columns(moodle, course)
    moodle.remove_grade_items(course)
    after = columns(moodle, course)
    assert without_addresses(before + after) == without_addresses(recorded["before"] + recorded["after"])
    assert [column["resourceLinkId"] for column in before] == [column["resourceLinkId"] for column in after]
    assert len({column["id"] for column in before + after}) == 4


def test_a_scale(moodle: Moodle, course: Course, recorded: Json) -> None:
    column = add_chapter(moodle, course, "Failures", 8).column
    assert column
    column.use_scale(steps=3)
    request = recorded["scores"]["fully_graded"]["request"] | {"url": moodle.urls.column(column, "/scores")}
    for user, points in ((moodle.dev, 3), (moodle.fay, 1)):
        score = request["body"] | {"userId": user.id, "scoreGiven": points, "scoreMaximum": 8}
        assert send(request | {"body": score}, access_token(moodle))["status"] == 200
    results = get(moodle, moodle.urls.column(column, "/results"), "lis.v2.result")["body"]
    scale = RECORDED_LATER["scale_of_three_steps"]
    answers = [*columns(moodle, course), *results]
    assert without_addresses(answers) == without_addresses([scale["column"], *scale["results"]])


def test_services_that_do_not_work(moodle: Moodle, course: Course) -> None:
    moodle.drops_authorization = True
    answer = get(moodle, moodle.urls.columns(course, moodle.tools["2"]), "lis.v2.lineitem")
    dropped = RECORDED_LATER["authorization_header_dropped"]
    assert (answer["status"], answer["body"]["reason"]) == (dropped["status"], dropped["body"]["reason"])
    moodle.blocks_tools = True
    blocked = RECORDED_LATER["moodle_cannot_fetch_our_keys"]["token.php"]
    assert ask_for_token(moodle, DYNAMIC).status_code == blocked["status"]
