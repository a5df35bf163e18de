"""Links to the lab's page."""

import base64
import gzip
import json
from urllib.parse import urlencode


def fragment(content: object) -> str:
    return "#" + urlencode({"gzip": base64.b64encode(gzip.compress(json.dumps(content).encode()))})
