"""The jobs for passwords. They're separate because a browser has no Argon2."""

from argon2 import PasswordHasher
from argon2.exceptions import InvalidHashError, VerificationError

from webapp import jobs
from webapp.jobs.tasks import Answer, Emit, run_job

# The least that OWASP recommends for Argon2id. More would make everyone wait on a small server:
# https://cheatsheetseries.owasp.org/cheatsheets/Password_Storage_Cheat_Sheet.html
HASHER = PasswordHasher(time_cost=2, memory_cost=19 * 1024, parallelism=1)


@run_job.register
def _hash_password(job: jobs.HashPassword, _emit: Emit) -> Answer:
    return {"hashed": HASHER.hash(job.password)}


@run_job.register
def _check_password(job: jobs.CheckPassword, _emit: Emit) -> Answer:
    try:
        # Hashing takes as long as comparing, so the timing doesn't reveal whether the account exists.
        fits = HASHER.verify(job.hashed, job.password) if job.hashed else HASHER.hash(job.password) == ""
    except (VerificationError, InvalidHashError):
        fits = False
    anew = HASHER.hash(job.password) if fits and job.hashed and HASHER.check_needs_rehash(job.hashed) else None
    return {"fits": fits, "anew": anew}
