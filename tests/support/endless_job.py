"""A job that says nothing, and never ends. It has its own module, because a child process imports it."""

from typing import NoReturn

from webapp.server.jobs import Emit, Job


class Endless(Job, frozen=True):
    def run(self, emit: Emit) -> NoReturn:
        while True:
            sum(range(1_000))
