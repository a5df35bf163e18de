"""Update the table of metrics in docs/OPERATION.md: ``python -m tests.webapp.server.monitoring.renew``."""

import re

from prometheus_client.core import Metric

from tests.support import ROOT
from webapp.server.metrics import PREFIX, Metrics

HANDBOOK = ROOT / "docs" / "OPERATION.md"


def names(metric: Metric) -> list[str]:
    """Return the names that queries can use for a metric."""
    suffixes = {"counter": ["_total"], "histogram": ["_bucket", "_count", "_sum"]}
    return [metric.name + suffix for suffix in suffixes.get(metric.type, [""])]


def renewed(text: str) -> str:
    rows = [
        f"| `{names(metric)[0].removesuffix('_bucket')}` | {metric.documentation} |\n"
        for metric in Metrics().registry.collect()
        if metric.name.startswith(PREFIX)
    ]
    table = "".join(["| metric | what it is |\n|---|---|\n", *rows])
    text, found = re.subn(r"(<!-- metrics: .*? -->\n).*?(<!-- end -->)", rf"\1{table}\2", text, flags=re.S)
    assert found == 1
    return text


if __name__ == "__main__":
    HANDBOOK.write_text(renewed(HANDBOOK.read_text()))
