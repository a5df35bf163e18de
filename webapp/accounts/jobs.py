"""The jobs that hash passwords."""

from argon2 import PasswordHasher
from argon2.exceptions import InvalidHashError, VerificationError

from webapp.server.jobs import Answer, Emit, Job

# The least that OWASP recommends for Argon2id. More would make everyone wait on a small server:
# https://cheatsheetseries.owasp.org/cheatsheets/Password_Storage_Cheat_Sheet.html
HASHER = PasswordHasher(time_cost=2, memory_cost=19 * 1024, parallelism=1)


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
        try:
            # Hashing takes as long as comparing, so the timing doesn't reveal whether the account exists.
            matches = HASHER.verify(self.hashed, self.password) if self.hashed else HASHER.hash(self.password) == ""
        except (VerificationError, InvalidHashError):
            matches = False
        rehashed = (
            HASHER.hash(self.password) if matches and self.hashed and HASHER.check_needs_rehash(self.hashed) else None
        )
        return {"matches": matches, "rehashed": rehashed}
