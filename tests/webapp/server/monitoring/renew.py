"""Update the table of metrics in docs/guides/operation.md: ``python -m tests.webapp.server.monitoring.renew``."""

import re
from contextlib import closing
from functools import cache
from pathlib import Path
from tempfile import TemporaryDirectory

from prometheus_client.core import Metric

from tests.support import ROOT
from webapp.app import create_app
from webapp.server.monitoring import PREFIX
from webapp.settings import ServerSettings

HANDBOOK = ROOT / "docs" / "guides" / "operation.md"


@cache
def all_metrics() -> list[Metric]:
    """Return the metrics of the server and its features, by name."""
    with TemporaryDirectory() as folder:
        _, site = create_app(ServerSettings(data_dir=Path(folder)), "threading")
        with closing(site):
            return sorted(site.metrics.registry.collect(), key=lambda metric: metric.name)


def names(metric: Metric) -> list[str]:
    """Return the names that queries can use for a metric."""
    suffixes = {"counter": ["_total"], "histogram": ["_bucket", "_count", "_sum"]}
    return [metric.name + suffix for suffix in suffixes.get(metric.type, [""])]


def renewed(text: str) -> str:
    rows = [
        f"| `{names(metric)[0].removesuffix('_bucket')}` | {metric.documentation} |\n"
        for metric in all_metrics()
        if metric.name.startswith(PREFIX)
    ]
    table = "".join(["| metric | what it is |\n|---|---|\n", *rows])
    text, found = re.subn(r"(<!-- metrics: .*? -->\n).*?(<!-- end -->)", rf"\1{table}\2", text, flags=re.S)
    assert found == 1
    return text


if __name__ == "__main__":
    HANDBOOK.write_text(renewed(HANDBOOK.read_text()))
