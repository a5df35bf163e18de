"""Stop each part of a site with two workers while people use it."""

import time
from collections.abc import Callable
from functools import partial
from typing import Any

from tests.support.deployment.line import new_room
from tests.support.deployment.log_audit import check_rooms, writes
from tests.support.deployment.site import TwoWorkers
from tests.support.deployment.visitors import Visitor

SETTLED_WITHIN_S = 120.0
# Each command changes its room, so without faults, viewers get news this often.
ACTS_EVERY_S = 0.25


class Drill:
    """Rooms on both workers and a class on worker a, each with someone who acts and someone who watches.

    Attributes:
        projector_link: The address of the class's projector, with its access token.
    """

    def __init__(self, site: TwoWorkers, rooms: int = 2) -> None:
        self.site = site
        self.visitors: list[Visitor] = []
        for sign in "ab":
            for number in range(rooms):
                room = new_room(site, sign, seed=number)
                assert room.startswith(sign), (room, sign)
                self.come(room, commands=writes(f"{sign}{number}"))
                self.come(room)
        self._class_begins()
        self.until(lambda: all(visitor.heard for visitor in self.visitors))

    def _class_begins(self) -> None:
        made = self.site.create_class(at="a")
        class_id, code, teacher = made["class_id"], made["code"], made["token"]
        found = self.site.ask("POST", "classes/find", {"code": code})
        assert found == {"class_id": class_id}
        member = self.site.ask("POST", f"classes/{class_id}/members", {"code": code, "name": "Anna"})["token"]
        listed = self.site.ask("GET", f"classes/{class_id}/export", Authorization=f"Bearer {teacher}")["rooms"]
        (stage,) = (room["id"] for room in listed)
        assert stage[0] == class_id[0] == "a"
        self.come(stage, token=teacher, class_id=class_id, commands=writes("teacher"))
        self.come(stage, token=member, class_id=class_id)
        projector = self.site.ask("GET", f"classes/{class_id}", Authorization=f"Bearer {teacher}")["projector"]
        self.come(stage, token=projector, class_id=class_id)
        self.projector_link = f"{self.site.address}class/{class_id}/projector#viewer={projector}"

    def come(self, room: str, **how: Any) -> Visitor:
        visitor = Visitor(self.site, room, acts_every_s=ACTS_EVERY_S, **how)
        visitor.start()
        self.visitors.append(visitor)
        return visitor

    def until(self, holds: Callable[[], bool], within_s: float = SETTLED_WITHIN_S) -> None:
        deadline = time.monotonic() + within_s
        while not holds():
            assert time.monotonic() < deadline, self.state()
            time.sleep(0.02)

    def state(self) -> str:
        return "\n".join(
            f"{visitor.room}: {visitor.lines} connections, {len(visitor.heard)} frames,"
            f" {len(visitor.promises)} accepted, {dict(visitor.refusals)}, {visitor.faults}"
            for visitor in self.visitors
        )

    def suffer(self, name: str, fault: Callable[[], object], then_s: float = 1.0) -> float:
        """Cause a fault. Return the longest interruption for anyone, until everyone has been up to date for a while."""
        began = time.monotonic()
        fault()
        happened = time.monotonic()
        self.until(lambda: all(visitor.heard[-1] > happened for visitor in self.visitors))
        time.sleep(then_s)
        self.until(lambda: all(visitor.heard[-1] > happened + then_s for visitor in self.visitors))
        now = time.monotonic()
        silence_s = max(visitor.silence_s(began, now) for visitor in self.visitors)
        print(f"{name}: the longest interruption was {silence_s:.2f} s", flush=True)
        return silence_s

    # Faults

    def kill(self, sign: str) -> None:
        self.site.workers[sign].kill()

    def bring_back(self, sign: str) -> None:
        """Restart a worker, and open each of its rooms. The room moves there, and everyone follows."""
        # Note these first, because anyone who reconnects from now on moves their room, too.
        lines_before = {visitor: visitor.lines for visitor in self.visitors if visitor.room.startswith(sign)}
        by_room = {visitor.room: visitor for visitor in lines_before}
        with self.site.store() as store:
            owners_before = {None, *(store.owner_of(visitor.room) for visitor in self.visitors)}
            self.site.workers[sign].start()
            self.site.wait_for(sign)

            def opens_there(visitor: Visitor) -> bool:
                """Return False if the proxy chose the other worker, as it does while a health check is late."""
                self._look_with(visitor)
                return store.owner_of(visitor.room) not in owners_before

            for visitor in by_room.values():
                self.until(partial(opens_there, visitor))
        self.until(lambda: all(visitor.lines > lines for visitor, lines in lines_before.items()))

    def _look_with(self, visitor: Visitor) -> None:
        """Open a visitor's room on another connection, until its first frame."""
        looking = Visitor(self.site, visitor.room, token=visitor.token, class_id=visitor.class_id)
        looking.start()
        self.until(lambda: bool(looking.heard))
        looking.leave()
        assert looking.faults == []

    def route(self, *, all_to_b: bool) -> None:
        """Change the routes. Everyone reconnects, and brings the rooms along."""
        self.site.proxy.reload(self.site.routed(all_to_b=all_to_b))

    # The end

    def end(self) -> int:
        """Pause everything and compare the logs with what everyone knows. Return the number of commands."""
        acting = [visitor for visitor in self.visitors if visitor.acts]
        for visitor in acting:
            visitor.end_with({"type": "pause"})
        self.until(lambda: not any(visitor.acts for visitor in acting))
        time.sleep(0.5)
        for visitor in self.visitors:
            visitor.leave()
        with self.site.store() as store:
            return check_rooms(store, self.visitors)
