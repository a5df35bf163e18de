"""Store each picture once, for as long as any class has it. Changes need a transaction."""

from collections.abc import Mapping

from sqlalchemy import Connection, delete, func, insert, inspect, select

from webapp.store.database import lock_until_commit
from webapp.store.tables import class_pictures, pictures

# Otherwise, one worker could delete a picture that another has just found. Or two that delete its last two classes
# could each leave it for the other.
_PICTURES_LOCK = 7_168_014_226


def add_pictures(connection: Connection, class_id: str, urls: Mapping[str, str]) -> None:
    """Give a class these pictures, by their digests. Only new rows are inserted, because inserts count as storage."""
    lock_until_commit(connection, _PICTURES_LOCK)
    stored = connection.scalars(select(pictures.c.digest).where(pictures.c.digest.in_(urls)))
    if new_to_site := urls.keys() - set(stored):
        connection.execute(insert(pictures), [{"digest": digest, "url": urls[digest]} for digest in new_to_site])

    of_class = select(class_pictures.c.digest).where(class_pictures.c["class"] == class_id)
    linked = connection.scalars(of_class.where(class_pictures.c.digest.in_(urls)))
    if new_to_class := urls.keys() - set(linked):
        connection.execute(insert(class_pictures), [{"class": class_id, "digest": digest} for digest in new_to_class])


def picture_digests(connection: Connection, class_id: str) -> list[str]:
    # The command line also works on a database that no server has upgraded yet.
    if not inspect(connection).has_table(class_pictures.name):
        return []
    return list(connection.scalars(select(class_pictures.c.digest).where(class_pictures.c["class"] == class_id)))


def picture_bytes(connection: Connection, class_id: str) -> int:
    if not (digests := picture_digests(connection, class_id)):
        return 0
    return connection.scalar(select(func.sum(func.length(pictures.c.url))).where(pictures.c.digest.in_(digests))) or 0


def drop_pictures(class_id: str, connection: Connection, digests: list[str]) -> None:
    """Take pictures from a class, and delete those that no other class has."""
    lock_until_commit(connection, _PICTURES_LOCK)
    is_of_class = class_pictures.c["class"] == class_id
    connection.execute(delete(class_pictures).where(is_of_class, class_pictures.c.digest.in_(digests)))
    is_used = select(class_pictures).where(class_pictures.c.digest == pictures.c.digest).exists()
    connection.execute(delete(pictures).where(pictures.c.digest.in_(digests), ~is_used))
