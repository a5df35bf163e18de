"""What a server offers about guarantees. They have no page of their own."""

from webapp.guarantees.endpoints import endpoints
from webapp.server.feature import Feature
from webapp.server.site import Site

feature = Feature("guarantees", endpoints)


@feature.setup
def _set_up(site: Site) -> None:
    site.picked_texts["walkthrough."] = ["check.", "guarantees.", "note.", "walkthrough."]
