"""A newcomer can take in webapp/ at a glance. tests/import_rules.toml says which imports are allowed."""

import tomllib
from graphlib import TopologicalSorter

import grimp
import pytest

from tests.support import ROOT
from webapp.app import FEATURES
from webapp.static_site.browser.host import routes

WEBAPP = ROOT / "webapp"


@pytest.fixture(scope="module")
def imports() -> dict[str, set[str]]:
    """What each module of the project imports, even if only for types or inside a function."""
    graph = grimp.build_graph("engine", "quorumscope", "webapp", cache_dir=None)
    return {module: graph.find_modules_directly_imported_by(module) for module in graph.modules}


def between(imports: dict[str, set[str]], depth: int) -> dict[str, set[str]]:
    """Return the imports between the packages and modules whose names have at most this many parts."""
    merged: dict[str, set[str]] = {}
    for module, imported in imports.items():
        own, *others = (".".join(name.split(".")[:depth]) for name in (module, *imported))
        merged.setdefault(own, set()).update(set(others) - {own})
    return merged


def test_every_package_is_in_a_layer() -> None:
    contracts = tomllib.loads((ROOT / "tests" / "import_rules.toml").read_text())["tool"]["importlinter"]["contracts"]
    (contract,) = [contract for contract in contracts if contract["id"] == "webapp-layers"]
    assert contract["exhaustive"]
    # With a colon, the members of a layer could import each other, which would hide more layers.
    assert not any(":" in layer for layer in contract["layers"])


@pytest.mark.parametrize("depth", [1, 2, 3, 9], ids=["roots", "packages", "subpackages", "modules"])
def test_no_packages_or_modules_import_each_other(imports: dict[str, set[str]], depth: int) -> None:
    # Raises CycleError, which names the cycle.
    TopologicalSorter(between(imports, depth)).prepare()


def test_the_app_has_every_feature_and_each_has_its_own_templates() -> None:
    names = {feature.name for feature in FEATURES}
    assert names == {file.parent.name for file in WEBAPP.glob("*/views.py")}
    # Runs have no page. LTI has no ``Feature``, because its libraries are optional.
    assert (names - {"runs"}) | {"lti", "server"} == {path.name for path in (ROOT / "templates").glob("[!.]*")}


def test_a_browser_has_the_same_endpoints_as_a_server() -> None:
    assert list(routes()) == [route for feature in FEATURES for route in feature.routes]
