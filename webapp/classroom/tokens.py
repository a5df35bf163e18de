"""Access tokens for a class. They're signed, so no one else can create valid ones.

Each token names its class. A student's token also names the student, and a link's token has the kind of link and its
generation. Revoking links starts a new generation.
"""

from itsdangerous import BadData, URLSafeSerializer
from msgspec import Struct

from engine.outcomes import Refused
from webapp.classroom.events import LinkRole
from webapp.classroom.projections import Role
from webapp.classroom.state import ClassState

TOKEN_MAX = 200

_LINKS: dict[str, LinkRole] = {"o": "owner", "a": "assistant", "v": "viewer"}


class Access(Struct, frozen=True):
    """Someone's access to a class. Staff and viewers have no ``member``."""

    class_id: str
    role: Role
    member: str | None = None
    generation: int = 0

    @property
    def holder(self) -> str:
        """An ID for counting the requests of this access."""
        return f"{self.class_id}/{actor(self)}"


class Tokens:
    """The signer of access tokens. Anyone who has the site's ``secret`` can create them, too."""

    def __init__(self, secret: bytes) -> None:
        self._serializer = URLSafeSerializer(secret, salt="class")

    def sign(self, access: Access) -> str:
        kind = ("m", access.member) if access.member is not None else (access.role[0], access.generation)
        return str(self._serializer.dumps([access.class_id, *kind]))

    def read(self, token: str) -> Access:
        """Return the access that a token stands for, even if it's been revoked. Raises Refused("bad_token")."""
        try:
            match self._serializer.loads(token):
                case [str(class_id), "m", str(member)]:
                    return Access(class_id, "student", member)
                case [str(class_id), str(letter), int(generation)] if letter in _LINKS:
                    return Access(class_id, _LINKS[letter], None, generation)
        except (BadData, UnicodeError):
            pass
        raise Refused("bad_token", "token")

    def holder(self, token: object) -> str:
        """Return who has a token, even if it's been revoked, or "" if it's invalid."""
        try:
            access = self.read(str(token)[:TOKEN_MAX])
        except Refused:
            return ""
        return access.holder


def check(access: Access, state: ClassState) -> None:
    """Raise Refused if the access has been revoked or the student removed."""
    if access.member is not None:
        member = state.members.get(access.member)
        if member is None or member.removed:
            raise Refused("removed", "token")
    elif access.generation != state.generations[access.role]:  # type: ignore[index]
        raise Refused("revoked", "token")


def is_staff(access: Access) -> bool:
    return access.role in ("owner", "assistant")


def actor(access: Access) -> str:
    """Return the name for someone in a log."""
    return access.member or access.role
