"""The catalog's files form one catalog."""

from pathlib import Path

import pytest

from webapp.i18n.catalog import ENGLISH, merged, narrate, sentence


def test_all_files_form_one_catalog() -> None:
    words = ENGLISH.words
    assert words["app.name"] == "Quorumscope"
    assert sentence("refused.unknown_node", {"nodes": "n1, n2"}) == "Unknown node. Choose from n1, n2."
    assert any(code.startswith("note.") for code in words)


def test_a_code_in_two_files_is_an_error(tmp_path: Path) -> None:
    (tmp_path / "a.json").write_text('{"app.name": "One", "app.more": "Two"}')
    (tmp_path / "b.json").write_text('{"app.name": "Other"}')
    with pytest.raises(ValueError, match=r"b\.json: app\.name: already in another file"):
        merged(tmp_path)


def test_notes_name_the_type_of_a_message() -> None:
    facts: dict[str, str | int] = {"message": "m1", "type": "put_request", "source": "A", "target": "n2"}
    assert narrate("dropped", facts) == "m1 (write request, A to n2) is dropped."
