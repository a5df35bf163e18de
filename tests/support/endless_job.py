"""A job that says nothing, and never ends. It has its own module, because a child process imports it."""

from webapp.server.jobs import Answer, Emit, Job


class Endless(Job, frozen=True):
    def run(self, emit: Emit) -> Answer:
        while True:
            sum(range(1_000))
