"""Hash passwords in a separate child process, because hashing is slow by design."""

import unicodedata

from engine.outcomes import Refused
from webapp.accounts.jobs import CheckPassword, HashPassword
from webapp.i18n.text_validation import NORMALIZED_MAX
from webapp.server.pool import Pool

# In characters. There are no other rules: they lead to passwords that people write down.
PASSWORD_MIN = 10
PASSWORD_MAX = 200


class Passwords:
    """A password hasher with its own process pool, so that signing in never waits for long downloads."""

    def __init__(self) -> None:
        self._pool = Pool(children=1)

    def hashed(self, password: str, field: str = "password") -> str:
        """Hash a password. Raises Refused: short_password, long_password, or busy."""
        password = _normal(password)
        if len(password) < PASSWORD_MIN:
            raise Refused("short_password", field, min=PASSWORD_MIN)
        if len(password) > PASSWORD_MAX:
            raise Refused("long_password", field, max=PASSWORD_MAX)
        return str(self._pool.result(lambda: HashPassword(password))["hashed"])

    def check(self, password: str, hashed: str | None) -> tuple[bool, str | None]:
        """Check a password. Without a hash, this takes just as long, so the timing doesn't reveal which accounts exist.

        Returns:
            Whether the password matches, and a new hash to store if the old one used outdated parameters.

        Raises:
            Refused: busy.
        """
        answer = self._pool.result(lambda: CheckPassword(_normal(password)[:PASSWORD_MAX], hashed))
        return bool(answer["matches"]), answer["rehashed"]

    def warm(self) -> None:
        """Start the child process early, because someone is about to sign in."""
        self._pool.warm()

    def close(self) -> None:
        self._pool.close()


def _normal(password: str) -> str:
    """Normalize a password, so that different keyboards produce the same one."""
    # It's too long anyway, and would take quadratic time.
    return unicodedata.normalize("NFKC", password[:NORMALIZED_MAX])
