"""A teacher takes turns with the students as a whole. The order in the log shows that, whatever the machine's speed."""

import json
from contextlib import ExitStack
from pathlib import Path

import psutil
import pytest

from tests.support.classroom import Person, new_class
from tests.support.clients import Raw
from tests.support.server import Server

pytestmark = [pytest.mark.server, pytest.mark.slow]

STUDENTS = 12

# The number of the request that everyone sends.
READ = 99


def test_a_teachers_command_does_not_wait_behind_those_of_all_students(tmp_path: Path) -> None:
    with Server(tmp_path) as server, ExitStack() as stack:
        lecture = new_class(server)
        lecture.go_live()
        with Person(server, lecture.token) as teacher:
            teacher.mode("together")
            stage = teacher.view["stage"]
        client_by_token = {}
        for number in range(STUDENTS):
            token = lecture.join(f"Student {number}")
            with Person(server, token) as student:
                student.takes_place()
                client_by_token[token] = student.own["client"]
        client_by_token[lecture.token] = "A"

        client_by_connection = {}
        for token, client in client_by_token.items():
            connection = stack.enter_context(Raw(server))
            assert connection.ask("enter", {"token": token})["accepted"]
            assert connection.ask("join", {"room": stage})["accepted"]
            client_by_connection[connection] = client

        # This way, the server gets all requests together, and the teacher's comes last.
        process = psutil.Process(server.pid)
        process.suspend()
        try:
            for connection, client in client_by_connection.items():
                read = {"type": "read", "client": client, "key": "x"}
                connection.send(f"42{READ}{json.dumps(['command', {'command': read}])}")
        finally:
            process.resume()

        *student_seqs, teacher_seq = [connection.answer(READ)["seq"] for connection in client_by_connection]
        students_ahead = [seq for seq in student_seqs if seq < teacher_seq]
        assert len(students_ahead) < STUDENTS / 4
