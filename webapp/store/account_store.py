"""Store teachers' accounts in the database."""

from typing import Any

from msgspec import Struct, structs
from sqlalchemy import ColumnElement, Connection, and_, delete, func, insert, select, update
from sqlalchemy.exc import IntegrityError

from engine.model.outcomes import Refused
from webapp.store.database import Database
from webapp.store.rows import struct_of
from webapp.store.session_keys import generation_key
from webapp.store.session_store import end_keys
from webapp.store.tables import account_classes, accounts, classes, invitations


class AccountRow(Struct, frozen=True):
    """An account. ``password`` is an argon2 hash, or None if the teacher signs in as ``subject`` of ``issuer``.

    ``generation`` is part of every session of the account, so increasing it ends them all. No one can sign in to an
    account that is ``deactivated``.
    """

    id: str
    name: str
    password: str | None = None
    issuer: str | None = None
    subject: str | None = None
    generation: int = 1
    created_ms: int = 0
    deactivated: bool = False


_ACCOUNT = select(*(accounts.c[field] for field in AccountRow.__struct_fields__))


class AccountStore:
    """A store of accounts. All changes are committed when a method returns, or else it raises StoreFailed.

    Names that count as equal have the same ``folded`` name. A ``digest`` is the hash of an invitation or a link to
    reset a password. The link itself isn't stored.
    """

    def __init__(self, database: Database) -> None:
        self._database = database

    def add_account(self, row: AccountRow, folded: str, digest: str | None = None, now_ms: int = 0) -> None:
        """Store a new account. If there is a ``digest``, use up its invitation.

        Raises:
            Refused: not_invited or account_taken.
        """
        fields = structs.asdict(row) | {"deactivated": int(row.deactivated), "name_folded": folded}
        with self._database.transaction() as connection:
            if digest is not None:
                _use_up(connection, digest, now_ms, None)
            try:
                connection.execute(insert(accounts), fields)
            except IntegrityError:
                # This also undoes the use of the invitation.
                raise Refused("account_taken", "name") from None

    def account(self, account_id: str) -> AccountRow | None:
        return self._account(accounts.c.id == account_id)

    def account_named(self, folded: str) -> AccountRow | None:
        return self._account(accounts.c.name_folded == folded)

    def account_of_subject(self, issuer: str, subject: str) -> AccountRow | None:
        return self._account(and_(accounts.c.issuer == issuer, accounts.c.subject == subject))

    def _account(self, condition: ColumnElement[bool]) -> AccountRow | None:
        rows = self._database.fetch_all(_ACCOUNT.where(condition))
        return _account_of(rows[0]) if rows else None

    def all_accounts(self) -> list[tuple[AccountRow, int]]:
        """Return all accounts, the oldest first, and how many classes each has."""
        count = select(func.count()).where(account_classes.c.account == accounts.c.id).scalar_subquery()
        rows = self._database.fetch_all(_ACCOUNT.add_columns(count).order_by(accounts.c.created_ms, accounts.c.id))
        return [(_account_of(row), row[-1]) for row in rows]

    def count_unowned_classes(self) -> int:
        """Return how many classes are in no account."""
        is_unowned = classes.c.id.not_in(select(account_classes.c["class"]))
        return self._database.fetch_value(select(func.count()).select_from(classes).where(is_unowned))

    def set_password(self, account_id: str, password: str) -> None:
        """Replace the hash of the same password. Sessions continue."""
        self._database.execute(update(accounts).where(accounts.c.id == account_id).values(password=password))

    def end_sessions(self, account_id: str, password: str | None = None) -> int:
        """End all sessions, and set a new password if there is one. Return the new generation."""
        with self._database.transaction() as connection:
            return _end_sessions(connection, account_id, {} if password is None else {"password": password})

    def set_deactivated(self, account_id: str, *, deactivated: bool) -> None:
        """Deactivate an account, or activate it again. This ends its sessions."""
        with self._database.transaction() as connection:
            _end_sessions(connection, account_id, {"deactivated": int(deactivated)})

    def delete_account(self, account_id: str) -> None:
        """Delete an account permanently. Its classes stay, but belong to no account."""
        with self._database.transaction() as connection:
            _end_sessions(connection, account_id, {})
            connection.execute(delete(account_classes).where(account_classes.c.account == account_id))
            connection.execute(delete(invitations).where(invitations.c.account == account_id))
            connection.execute(delete(accounts).where(accounts.c.id == account_id))
        self._database.erase_deleted()

    def invite(self, digest: str, expires_ms: int, account_id: str | None = None) -> None:
        """Store an invitation for a new account, or a link to reset the password of an existing one."""
        self._database.execute(insert(invitations).values(digest=digest, expires_ms=expires_ms, account=account_id))

    def is_valid(self, digest: str, now_ms: int, *, resets: bool = False) -> bool:
        """Return True if an invitation, or a link to reset a password, can still be used."""
        kind = invitations.c.account.is_not(None) if resets else invitations.c.account.is_(None)
        valid = select(func.count()).where(invitations.c.digest == digest, invitations.c.expires_ms > now_ms, kind)
        return bool(self._database.fetch_value(valid))

    def reset_password(self, digest: str, password: str, now_ms: int) -> AccountRow:
        """Set a password with a link, which is then used up. This ends all sessions.

        Raises:
            Refused: invalid_reset_link.
        """
        with self._database.transaction() as connection:
            account_id = connection.execute(
                select(invitations.c.account).where(invitations.c.digest == digest, invitations.c.account.is_not(None))
            ).scalar()
            if account_id is None:
                raise Refused("invalid_reset_link", "invitation")
            _use_up(connection, digest, now_ms, account_id)
            _end_sessions(connection, account_id, {"password": password})
            return _account_of(connection.execute(_ACCOUNT.where(accounts.c.id == account_id)).one())

    def add_class(self, account_id: str, class_id: str) -> None:
        """Give a class to an account. Raises Refused("class_has_account") if it belongs to another one."""
        with self._database.connect() as connection:
            try:
                connection.execute(insert(account_classes).values({"class": class_id, "account": account_id}))
            except IntegrityError:
                owner = select(account_classes.c.account).where(account_classes.c["class"] == class_id)
                if connection.execute(owner).scalar() != account_id:
                    raise Refused("class_has_account") from None

    def remove_class(self, class_id: str) -> None:
        """Take a class out of its account, if it has one."""
        self._database.execute(delete(account_classes).where(account_classes.c["class"] == class_id))

    def account_with(self, class_id: str) -> AccountRow | None:
        owners = select(account_classes.c.account).where(account_classes.c["class"] == class_id)
        account_ids = self._database.fetch_column(owners)
        return self.account(account_ids[0]) if account_ids else None

    def classes_of(self, account_id: str) -> list[str]:
        """Return the account's classes, the newest first."""
        return self._database.fetch_column(
            select(classes.c.id)
            .join(account_classes, account_classes.c["class"] == classes.c.id)
            .where(account_classes.c.account == account_id)
            .order_by(classes.c.created_at.desc(), classes.c.id)
        )


def _account_of(row: Any) -> AccountRow:
    return struct_of(row, AccountRow)


def _use_up(connection: Connection, digest: str, now_ms: int, account_id: str | None) -> None:
    """Delete an invitation, so that only one request succeeds. Raises Refused."""
    # Compared with None, this is IS NULL.
    valid = invitations.c.digest == digest, invitations.c.expires_ms > now_ms, invitations.c.account == account_id
    if connection.execute(delete(invitations).where(*valid)).rowcount != 1:
        raise Refused("not_invited" if account_id is None else "invalid_reset_link", "invitation")


def _end_sessions(connection: Connection, account_id: str, values: dict[str, Any]) -> int:
    """Increase an account's generation, and set these other ``values``. Return the new generation."""
    is_this_account = accounts.c.id == account_id
    connection.execute(update(accounts).where(is_this_account).values(generation=accounts.c.generation + 1, **values))
    generation = int(connection.execute(select(accounts.c.generation).where(is_this_account)).scalar_one())
    end_keys(connection, [generation_key(account_id, generation - 1)])
    if "password" in values:
        # An earlier link mustn't replace the new password.
        connection.execute(delete(invitations).where(invitations.c.account == account_id))
    return generation
