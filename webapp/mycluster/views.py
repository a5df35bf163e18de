"""The page “Check my cluster”."""

from typing import get_args

from engine.cluster import first_settings
from engine.model.values import ReadLevel, WriteLevel
from engine.scenarios.presets import PRESETS
from webapp.mycluster.cluster import DISTANCE_MAX_MS, LEVEL_DEFAULT, PLAIN_LEVELS, Choices, has_levels
from webapp.mycluster.endpoints import endpoints
from webapp.mycluster.status import REAL_NODES_MAX
from webapp.rooms.views import settings
from webapp.server.feature import Feature
from webapp.server.http.responses import page
from webapp.server.site import Site

feature = Feature("mycluster", endpoints)


@feature.setup
def _set_up(site: Site) -> None:
    site.picked_texts["mycluster."] = ["mycluster."]
    site.public_pages.append("my-cluster")


@feature.get("/my-cluster")
def my_cluster() -> str:
    """Show the form that assesses a cluster. Its inputs are in the URL's fragment."""
    with_levels = [name for name, preset in PRESETS.items() if has_levels(first_settings(preset))]
    boot = {"settings": settings(), "with_levels": with_levels, "plain_levels": PLAIN_LEVELS}
    levels = {"write_level": get_args(WriteLevel), "read_level": get_args(ReadLevel)}
    limits = {"nodes": (1, REAL_NODES_MAX), "zones": (1, REAL_NODES_MAX), "distance_ms": (0, DISTANCE_MAX_MS)}
    usual = Choices(write_level=LEVEL_DEFAULT, read_level=LEVEL_DEFAULT)
    return page("mycluster/my_cluster", boot, presets=PRESETS, levels=levels, limits=limits, usual=usual)
