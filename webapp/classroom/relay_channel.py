"""Messages between workers, through Redis publish/subscribe.

No one waits for Redis, so messages can get lost. Updates are numbered, which shows their receivers what they missed.
"""

import logging
import time
from collections.abc import Iterator
from contextlib import suppress
from queue import Full, Queue

import msgspec
from redis import Redis, RedisError
from redis.backoff import NoBackoff
from redis.retry import Retry

from webapp.classroom.relay_messages import RelayMessage
from webapp.server import logs

CHANNEL = "quorumscope"

# How many messages can wait for Redis. More than that are dropped.
OUTBOX_MAX = 1_000

TIMEOUT_S = 2.0
RETRY_AFTER_S = 0.5

_log = logging.getLogger(__name__)


_messages: msgspec.json.Decoder[RelayMessage] = msgspec.json.Decoder(RelayMessage)


class Channel:
    """The connection to all workers, including this one."""

    def __init__(self, url: str) -> None:
        self._redis = Redis.from_url(
            url,
            retry=Retry(NoBackoff(), 1),
            socket_connect_timeout=TIMEOUT_S,
            socket_timeout=TIMEOUT_S,
            socket_keepalive=True,
        )
        self._outbox: Queue[bytes] = Queue(OUTBOX_MAX)

    def send(self, message: RelayMessage) -> None:
        """Send a message soon, or drop it if too many are waiting."""
        with suppress(Full):
            self._outbox.put_nowait(msgspec.json.encode(message))

    def send_forever(self) -> None:
        while True:
            message = self._outbox.get()
            try:
                self._redis.publish(CHANNEL, message)
            except RedisError:
                time.sleep(RETRY_AFTER_S)

    def receive(self, timeout_s: float) -> Iterator[RelayMessage | None]:
        """Yield messages forever, and None if there's none within this time, or if Redis is down."""
        is_down = False
        while True:
            try:
                with self._redis.pubsub() as subscription:
                    subscription.subscribe(CHANNEL)
                    while True:
                        received = subscription.get_message(timeout=timeout_s)
                        if received and is_down:
                            is_down = False
                            logs.emit(_log, "queue_recovered")
                        has_message = received is not None and received["type"] == "message"
                        yield _messages.decode(received["data"]) if has_message else None
            except RedisError as error:
                if not is_down:
                    is_down = True
                    logs.emit(_log, "queue_failed", logging.ERROR, reason=type(error).__name__)
                time.sleep(RETRY_AFTER_S)
                yield None
