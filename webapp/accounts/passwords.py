"""Hash passwords in a separate child process, because hashing is slow by design."""

import unicodedata

from argon2 import PasswordHasher
from argon2.exceptions import InvalidHashError, VerificationError

from engine.model.outcomes import Refused
from webapp.i18n.text_validation import NORMALIZED_MAX
from webapp.server.jobs import Answer, Emit, Job
from webapp.server.jobs.pool import Pool
from webapp.server.limits.usage import visitor

# The least that OWASP recommends for Argon2id. More would make everyone wait on a small server:
# https://cheatsheetseries.owasp.org/cheatsheets/Password_Storage_Cheat_Sheet.html
HASHER = PasswordHasher(time_cost=2, memory_cost=19 * 1024, parallelism=1)

# In characters. There are no other rules: they lead to passwords that people write down.
PASSWORD_MIN = 10
PASSWORD_MAX = 200


class HashPassword(Job, frozen=True):
    """Hash a new password."""

    password: str

    def run(self, emit: Emit) -> Answer:
        return {"hashed": HASHER.hash(self.password)}


class CheckPassword(Job, frozen=True):
    """Compare a password with a stored hash. Without a hash, this takes just as long."""

    password: str
    hashed: str | None

    def run(self, emit: Emit) -> Answer:
        if not self.hashed:
            # Hashing takes as long as comparing, so the timing doesn't reveal whether the account exists.
            HASHER.hash(self.password)
            return {"matches": False, "rehashed": None}
        try:
            matches = HASHER.verify(self.hashed, self.password)
        except VerificationError, InvalidHashError:
            matches = False
        is_outdated = matches and HASHER.check_needs_rehash(self.hashed)
        return {"matches": matches, "rehashed": HASHER.hash(self.password) if is_outdated else None}


class Passwords:
    """A password hasher with its own process pool, so that signing in never waits for long downloads."""

    def __init__(self) -> None:
        self.pool = Pool(children=1)

    def hashed(self, password: str, field: str = "password") -> str:
        """Hash a password. Raises Refused: short_password, long_password, or busy."""
        password = _normal(password)
        if len(password) < PASSWORD_MIN:
            raise Refused("short_password", field, min=PASSWORD_MIN)
        if len(password) > PASSWORD_MAX:
            raise Refused("long_password", field, max=PASSWORD_MAX)
        return str(self.pool.result(lambda: HashPassword(password), visitor.get())["hashed"])

    def check(self, password: str, hashed: str | None) -> tuple[bool, str | None]:
        """Check a password. Without a hash, this takes just as long, so the timing doesn't reveal which accounts exist.

        Returns:
            Whether the password matches, and a new hash to store if the old one used outdated parameters.

        Raises:
            Refused: busy.
        """
        answer = self.pool.result(lambda: CheckPassword(_normal(password)[:PASSWORD_MAX], hashed), visitor.get())
        return bool(answer["matches"]), answer["rehashed"]


def _normal(password: str) -> str:
    """Normalize a password, so that different keyboards produce the same one."""
    # It's too long anyway, and would take quadratic time.
    return unicodedata.normalize("NFKC", password[:NORMALIZED_MAX])
