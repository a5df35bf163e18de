"""Deep linking: the platform asks which activities to add, and gets a signed list of chapters."""

from collections.abc import Iterable
from contextlib import suppress
from typing import Any, cast

import msgspec
from msgspec import Struct
from pylti1p3.deep_link import DeepLink
from pylti1p3.deep_link_resource import DeepLinkResource
from pylti1p3.lineitem import LineItem

from engine.model.outcomes import Refused
from webapp.assignments import results
from webapp.classroom.model.state import ClassState
from webapp.classroom.views import chapter_title
from webapp.lti.comparison import columns_by_chapter, maximum_tag, without_reading
from webapp.lti.launches import Launch, Url
from webapp.lti.platforms import BACKDATED_S, Platforms
from webapp.lti.readings import Readings
from webapp.lti.views.connections import connected_classes
from webapp.server.http.security import address
from webapp.server.site import site


class DeepLinkSettings(Struct, frozen=True):
    """What a platform accepts. Moodle takes line items without saying so."""

    deep_link_return_url: Url
    accept_types: tuple[str, ...]
    accept_multiple: bool = False
    accept_lineitem: bool = True


def settings_of(launch: Launch) -> DeepLinkSettings:
    """Return what a request accepts. Raises Refused("bad_deep_link") unless that includes activities."""
    with suppress(msgspec.ValidationError):
        # Some platforms write "true".
        settings = msgspec.convert(launch.deep_linking, DeepLinkSettings, strict=False)
        if launch.is_deep_link and "ltiResourceLink" in settings.accept_types:
            return settings
    raise Refused("bad_deep_link")


def chapters_with_column(class_id: str, state: ClassState) -> set[str | None]:
    """Return the chapters that are in the platform's gradebook. A teacher's launch has just read that."""
    snapshot = site()[Readings].latest_for_launch(state)
    return set(columns_by_chapter(class_id, state, snapshot.reading if snapshot else without_reading(state)))


def answer(launch: Launch, class_id: str, state: ClassState, chapter_ids: Iterable[str]) -> str:
    """Return the signed message that adds these chapters."""
    has_columns = settings_of(launch).accept_lineitem
    is_shared = len(connected_classes(launch.course)) > 1
    activities = [_activity(class_id, state, chapter_id, has_columns, is_shared) for chapter_id in chapter_ids]
    link = DeepLink(site()[Platforms].registration(launch.course), launch.deployment, cast(Any, launch.deep_linking))
    # The library sends null if the request had no data, and puts the audience into a list.
    claims = {name: value for name, value in link.get_message_jwt(activities).items() if value is not None}
    return link.encode_jwt(claims | {"aud": launch.course.issuer, "iat": cast(int, claims["iat"]) - BACKDATED_S})


def _activity(class_id: str, state: ClassState, chapter_id: str, has_column: bool, is_shared: bool) -> DeepLinkResource:
    # If the course has other classes, they must not take this column for theirs.
    reference = f"{class_id}.{chapter_id}" if is_shared else state.platform.reference_to(class_id, chapter_id)
    activity = DeepLinkResource().set_url(address("lti.launch"))
    activity.set_title(chapter_title(chapter_id, state.coursework.chapter(chapter_id)))
    activity.set_custom_params({"chapter": reference, "class": class_id})
    points_max = results.points_max(state.coursework.assigned_or_planned(chapter_id))
    if has_column and points_max:
        column = LineItem().set_score_maximum(points_max).set_resource_id(reference).set_tag(maximum_tag(points_max))
        activity.set_lineitem(column)
    return activity
