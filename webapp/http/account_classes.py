"""The classes that an account owns. Their owner gets access tokens for them on any device."""

from flask import Blueprint, Response

from engine.outcomes import Refused
from webapp.classroom.plan import ClassPlan
from webapp.classroom.tokens import Access
from webapp.http import responses
from webapp.http.account_pages import accounts, not_kept
from webapp.http.request_context import access, site
from webapp.http.sessions import must_be_signed_in
from webapp.store.class_store import ClassRow

account_classes = Blueprint("account_classes", __name__)
account_classes.register_error_handler(Refused, responses.refusal)
account_classes.after_request(not_kept)


@account_classes.get("/account/classes")
def mine() -> Response:
    """Return the account and an owner's token for each of its classes, newest first."""
    row, tokens = must_be_signed_in(), site().classes.tokens
    classes = [
        {"id": class_id, "key": tokens.sign(Access(class_id, "owner", None, generation))}
        for class_id, generation in accounts().classes_of(row)
    ]
    return responses.json({"account": {"id": row.id, "name": row.name}, "classes": classes})


@account_classes.post("/classes/<class_id>/account")
def take_in(class_id: str) -> Response:
    """Add a class to the account. The request needs the owner's access token."""
    row, shown = must_be_signed_in(), access()
    if shown.class_id != class_id:
        raise Refused("bad_key", "key")
    if shown.role != "owner":
        raise Refused("owner_only")
    accounts().hold(row, class_id)
    return responses.json({"id": class_id})


def start_class(title: str, scenario: str, source: str | None, plan: ClassPlan | None) -> tuple[ClassRow, str]:
    """Create a class, owned by the signed-in account if the site has accounts.

    Returns:
        The class, and the owner's access token.

    Raises:
        Refused: No one is signed in, or the class can't be created.
    """
    classes, worker = site().classes, site().settings.worker
    if site().accounts is None:
        return classes.create(title, scenario, worker, source, plan)
    row = must_be_signed_in()
    made, key = classes.create(title, scenario, worker, source, plan)
    try:
        accounts().hold(row, made.id)
    except Refused:
        classes.delete(made.id)
        raise
    return made, key
