"""Start a class at a new site: ``python -m tests.support.deployment.arrival ADDRESS AUTHORITY INVITATION``.

Prints the ID of a new room.
"""

import json
import ssl
import sys
import urllib.request

from tests.support.deployment.line import Line, new_room
from tests.support.deployment.teacher import sign_up


class NewSite:
    def __init__(self, address: str, authority: str) -> None:
        self.address = address
        self.trust = ssl.create_default_context(cafile=authority)

    def fetch(self, path: str, body: object = None, cookie: str = "") -> str:
        sent = None if body is None else json.dumps(body).encode()
        headers = {"Content-Type": "application/json", "Cookie": cookie}
        request = urllib.request.Request(self.address + path, sent, headers)
        with urllib.request.urlopen(request, context=self.trust, timeout=60) as answer:
            return str(answer.read().decode())


def main() -> None:
    address, authority, invitation = sys.argv[1:]
    site = NewSite(address, authority)
    assert '<script type="module"' in site.fetch("")
    begun = json.loads(site.fetch("classes", {"title": "Quorums"}, sign_up(invitation, verify=authority)))
    joined = site.fetch(f"classes/{begun['class_id']}/members", {"code": begun["code"], "name": "Anna"})
    assert json.loads(joined)["class_id"] == begun["class_id"]
    # This runs in a child process.
    assert site.fetch("staleness?n=3&r=1&w=1&trials=1000").endswith('{"done":true}\n')
    room = new_room(site, "", seed=1)
    line = Line(site, room)
    assert line.ask("join", {"room": room})["accepted"]
    line.close()
    print(room)


if __name__ == "__main__":
    main()
