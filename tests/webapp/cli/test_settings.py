"""The server refuses to start with a wrong setting. The error names it in one line and never shows a secret."""

import errno
import os
import re
import shlex
import socket
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.server import CONSOLE
from webapp.settings import SETTINGS, ServerSettings, SettingError, from_environment, read_settings

pytestmark = pytest.mark.slow

FIELDS = {setting.variable: field for field, setting in SETTINGS.items()}

RATES = [
    f"QUORUMSCOPE_{name}"
    for name in (
        "NEW_ROOMS",
        "MEGABYTES_STORED",
        "COMMANDS",
        "KILOBYTES",
        "WRONG_CODES",
    )
]

# Invalid values, and part of the error message.
WRONG: list[tuple[str, str, str]] = [
    ("PORT", "http", "whole number from 0 to 65535"),
    ("PORT", "-1", "whole number"),
    ("PORT", "65536", "whole number"),
    ("PORT", "８０００", "whole number"),
    ("QUORUMSCOPE_SITE", "quorum.example.org", "https://"),
    ("QUORUMSCOPE_SITE", "https://school.example/quorumscope?lang=de", "https://school.example/quorumscope"),
    ("QUORUMSCOPE_PROXIES", "many", "whole number from 0 to 5"),
    ("QUORUMSCOPE_CLASS_CREATORS", "anyone", "teachers or everyone"),
    ("QUORUMSCOPE_ASYNC", "threading", "eventlet or gevent"),
    ("QUORUMSCOPE_WORKER", "ab", "one letter or digit"),
    ("QUORUMSCOPE_WORKER", "-", "one letter or digit"),
    ("QUORUMSCOPE_LESSONS", "/nowhere/at/all", "an existing folder"),
    ("QUORUMSCOPE_PROTOCOLS", "/nowhere/at/all.py", "existing files"),
    ("QUORUMSCOPE_TRANSLATIONS", "/nowhere/at/all", "LC_MESSAGES"),
    ("QUORUMSCOPE_UNLOAD_AFTER", "0", "from 1 to 86400"),
    ("QUORUMSCOPE_KEEP_ROOMS", "for ever", "whole number"),
    ("QUORUMSCOPE_KEEP_RECORDINGS", "-3", "whole number"),
    ("QUORUMSCOPE_KEEP_CLASSES", "1.5", "whole number"),
    ("QUORUMSCOPE_CONTACT", "our office", "an e-mail address"),
    ("QUORUMSCOPE_ACCOUNTS", "yes", "none or password or oidc"),
    ("QUORUMSCOPE_LTI", "/no/such/lti.toml", "an existing file"),
    ("QUORUMSCOPE_SIGN_UP", "closed", "open or invited"),
    ("QUORUMSCOPE_OIDC_ISSUER", "id.example.org", "the address of an OpenID provider"),
    ("QUORUMSCOPE_OIDC_DOMAIN", "ada@school.example", "after the @"),
    ("QUORUMSCOPE_OIDC_CLAIM", "teachers", "groups=teachers"),
    ("QUORUMSCOPE_MEMORY", "1 GB", "whole number"),
    ("QUORUMSCOPE_DISK_RESERVE", "2 GB", "whole number"),
    ("QUORUMSCOPE_LOG", "xml", "plain or json"),
    ("QUORUMSCOPE_METRICS", "true", "off or on"),
    ("QUORUMSCOPE_MEMORY", "all", "whole number"),
    ("QUORUMSCOPE_REQUEST_TIMEOUT", "1.5", "whole number"),
    *[(variable, "often", '"0" (no limit)') for variable in RATES],
]

# The error message must not contain these values.
WRONG_SECRETS: list[tuple[str, str]] = [
    ("DATABASE_URL", "mysql://owner:hunter2@db/quorum"),
    ("DATABASE_URL", "hunter2"),
    ("DATABASE_URL", "postgresql://owner:hunter2@db:port/quorum"),
    ("DATABASE_URL", "postgresql://owner:hunter2@db"),
    ("DATABASE_URL", "postgresql://[hunter2"),
]

# ServerSettings that accept any text.
ANYTHING = {
    "HOST",
    "QUORUMSCOPE_DATA",
    "QUORUMSCOPE_OIDC_CLIENT_ID",
    "QUORUMSCOPE_OIDC_CLIENT_SECRET",
}


@pytest.mark.parametrize(("variable", "value", "expected"), WRONG)
def test_an_invalid_setting_is_refused_and_the_error_says_what_is_allowed(
    variable: str, value: str, expected: str
) -> None:
    with pytest.raises(SettingError) as refused:
        from_environment({variable: value})
    line = str(refused.value)
    assert line.startswith(f"{variable} must be ")
    assert expected in line
    assert repr(value) in line
    assert "\n" not in line


@pytest.mark.parametrize(("variable", "value"), WRONG_SECRETS)
def test_an_invalid_secret_is_not_shown(variable: str, value: str) -> None:
    with pytest.raises(SettingError) as refused:
        from_environment({variable: value})
    assert str(refused.value).startswith(f"{variable} must be an address such as ")
    assert "hunter2" not in str(refused.value)


def test_every_setting_is_tested_with_an_invalid_value_or_accepts_any_text() -> None:
    assert {variable for variable, *_ in (*WRONG, *WRONG_SECRETS)} | ANYTHING == set(FIELDS)


def test_every_field_has_its_own_variable() -> None:
    assert sorted(FIELDS.values()) == sorted(ServerSettings.__struct_fields__)


@pytest.mark.parametrize("variable", FIELDS)
def test_a_default_can_also_be_set(variable: str) -> None:
    default = getattr(ServerSettings(), FIELDS[variable])
    given = {} if default is None else {variable: str(default)}
    assert getattr(from_environment(given), FIELDS[variable]) == default


@pytest.mark.parametrize(
    ("variable", "value"),
    [
        ("DATABASE_URL", "postgres://owner:hunter2@db/quorum"),
        ("DATABASE_URL", "postgresql://owner@[::1]:5433/quorum"),
    ],
)
def test_an_address_can_have_several_forms(variable: str, value: str) -> None:
    assert getattr(from_environment({variable: value}), FIELDS[variable]) == value


def test_a_site_can_have_a_path() -> None:
    for given, path in (("https://school.example/", ""), ("https://school.example/quorumscope/", "/quorumscope")):
        settings = from_environment({"QUORUMSCOPE_SITE": given})
        assert (settings.address, settings.path) == (f"https://school.example{path}", path)


def test_empty_variables_count_as_unset() -> None:
    assert from_environment(dict.fromkeys(FIELDS, "")) == ServerSettings()


def test_a_limit_of_0_means_no_limit() -> None:
    for variable in RATES:
        assert getattr(from_environment({variable: "0"}), FIELDS[variable]) == ""


@pytest.mark.parametrize(
    ("given", "module"),
    [
        ({"QUORUMSCOPE_ASYNC": "gevent"}, "gevent"),
        ({"DATABASE_URL": "postgresql://owner@db/quorum"}, "pg8000"),
        ({"QUORUMSCOPE_LTI": __file__}, "pylti1p3"),
        (
            {"QUORUMSCOPE_ACCOUNTS": "oidc"}
            | dict.fromkeys(("QUORUMSCOPE_OIDC_CLIENT_ID", "QUORUMSCOPE_OIDC_CLIENT_SECRET"), "quorum")
            | {"QUORUMSCOPE_OIDC_ISSUER": "https://id.example.org"},
            "authlib",
        ),
    ],
)
def test_if_a_library_is_missing_the_error_says_how_to_install_it(
    given: dict[str, str], module: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    from_environment(given)
    monkeypatch.setitem(sys.modules, module, None)
    with pytest.raises(SettingError, match="Run: ") as error:
        from_environment(given)
    *command, lock = shlex.split(str(error.value).partition("Run: ")[2])
    assert command == [sys.executable, "-m", "pip", "install", "-r"]
    assert re.search(rf"^{module}\w*==", Path(lock).read_text(), re.M)


def test_openid_needs_all_of_its_settings() -> None:
    given = {"QUORUMSCOPE_ACCOUNTS": "oidc", "QUORUMSCOPE_OIDC_ISSUER": "https://id.example.org"}
    with pytest.raises(SettingError, match="QUORUMSCOPE_OIDC_CLIENT_ID must be set"):
        from_environment(given)
    given |= {"QUORUMSCOPE_OIDC_CLIENT_ID": "quorum"}
    with pytest.raises(SettingError, match="QUORUMSCOPE_OIDC_CLIENT_SECRET must be set"):
        from_environment(given)
    assert from_environment(given | {"QUORUMSCOPE_OIDC_CLIENT_SECRET": "hunter2"}).oidc_client_secret == "hunter2"


@pytest.mark.parametrize(
    ("variable", "expected"),
    [
        ("QUORUMSCOPE_ACOUNTS", "Did you mean QUORUMSCOPE_ACCOUNTS?"),
        ("quorumscope_accounts", "Did you mean QUORUMSCOPE_ACCOUNTS?"),
        ("QUORUMSCOPE_HOST", "Did you mean HOST?"),
        ("QUORUMSCOPE_DATABASE_URL", "Did you mean DATABASE_URL?"),
        ("QUORUMSCOPE_SETTING", "Did you mean QUORUMSCOPE_SETTINGS?"),
        ("QUORUMSCOPE_XYZZY", "See /docs/reference/settings/ on your site."),
    ],
)
def test_a_misspelled_variable_is_refused_with_the_right_name(variable: str, expected: str) -> None:
    with pytest.raises(SettingError) as refused:
        from_environment({variable: "1"})
    assert str(refused.value) == f"There is no setting {variable}. {expected}"


def test_variables_that_kubernetes_sets_are_ignored() -> None:
    """For services with the names quorumscope and quorumscope-a."""
    names = (
        "PORT",
        "PORT_8000_TCP",
        "PORT_8000_TCP_ADDR",
        "SERVICE_HOST",
        "SERVICE_PORT_HTTP",
        "A_PORT",
        "A_SERVICE_HOST",
    )
    assert from_environment({f"QUORUMSCOPE_{name}": "tcp://10.0.0.1:8000" for name in names}) == ServerSettings()


def _from_file(path: Path, text: str, **environ: str) -> ServerSettings:
    path.write_text(text)
    return read_settings({"QUORUMSCOPE_SETTINGS": str(path)} | environ)


def test_settings_come_from_a_file_too_and_the_environment_wins(tmp_path: Path) -> None:
    text = """
# A comment.
PORT=8001
QUORUMSCOPE_SITE="https://quorum.example.org"
  QUORUMSCOPE_DATA=/srv/some data\t
QUORUMSCOPE_OIDC_CLIENT_SECRET='a "#$\\ secret'
QUORUMSCOPE_OIDC_CLIENT_ID=it's#1
QUORUMSCOPE_LOG=json
QUORUMSCOPE_METRICS=
SOMETHING_ELSE=1
PGHOST=db
HTTPS_PROXY=proxy
"""
    settings = _from_file(tmp_path / "site.env", text, PORT="8002", QUORUMSCOPE_LOG="")
    assert settings == ServerSettings(
        port=8002,
        site="https://quorum.example.org",
        data_dir=Path("/srv/some data"),
        oidc_client_secret='a "#$\\ secret',
        oidc_client_id="it's#1",
    )


@pytest.mark.parametrize(
    "line", ["PORT", "PORT=8000 # the port", "A B=c", "A='b", 'A="b', "A='b' c", "A=b\\c", "export A=b"]
)
def test_a_line_that_systemd_and_docker_read_differently_is_refused(line: str, tmp_path: Path) -> None:
    with pytest.raises(SettingError, match=r"site\.env, line 2: write NAME=value"):
        _from_file(tmp_path / "site.env", f"HOST=::1\n{line}\n")


@pytest.mark.parametrize(
    ("name", "right"),
    [
        ("quorumscope_keep_classes", "QUORUMSCOPE_KEEP_CLASSES"),
        ("KEEP_CLASSES", "QUORUMSCOPE_KEEP_CLASSES"),
        ("keep_class", "QUORUMSCOPE_KEEP_CLASSES"),
        ("QOURUMSCOPE_DATA", "QUORUMSCOPE_DATA"),
        ("QUORUMSCOPE_PORT", "PORT"),
        ("database_url", "DATABASE_URL"),
    ],
)
def test_a_wrong_name_in_a_file_is_refused_with_the_right_one(name: str, right: str, tmp_path: Path) -> None:
    with pytest.raises(SettingError, match=rf"line 1: There is no setting {name}\. Did you mean {right}\?"):
        _from_file(tmp_path / "site.env", f"{name}=0\n")


def test_a_tilde_in_a_path_is_the_home_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    for name in ("HOME", "USERPROFILE"):
        monkeypatch.setenv(name, str(tmp_path))
    monkeypatch.chdir(tmp_path)
    file = tmp_path / "site.env"
    settings = _from_file(file, "QUORUMSCOPE_DATA=~/qs\nQUORUMSCOPE_LESSONS=~\nQUORUMSCOPE_PROTOCOLS=~/site.env")
    assert (settings.data_dir, settings.lessons, settings.protocols) == (tmp_path / "qs", tmp_path, (file,))
    with pytest.raises(SettingError, match="without variables"):
        _from_file(file, "QUORUMSCOPE_DATA=$HOME/qs")
    # A site that has its data in a folder named ~ must not start empty.
    (tmp_path / "~" / "qs").mkdir(parents=True)
    with pytest.raises(SettingError, match="it has the site's data"):
        _from_file(file, "QUORUMSCOPE_DATA=~/qs")


def test_a_settings_file_must_be_readable_unless_systemd_has_read_it(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    with pytest.raises(SettingError, match="which doesn't exist"):
        read_settings({"QUORUMSCOPE_SETTINGS": str(tmp_path / "nothing")})
    with pytest.raises(SettingError, match="Is a directory"):
        read_settings({"QUORUMSCOPE_SETTINGS": str(tmp_path)})

    def refuse(_path: Path) -> bytes:
        raise PermissionError(errno.EACCES, "Permission denied")

    # Tests may run as root, who can read every file.
    monkeypatch.setattr(Path, "read_bytes", refuse)
    with pytest.raises(SettingError, match=r"Permission denied\. Run the command as root\."):
        read_settings({})
    assert read_settings({"SYSTEMD_EXEC_PID": str(os.getpid()), "PORT": "1"}).port == 1


def _serve(**settings: str) -> subprocess.CompletedProcess[str]:
    """Run a server that can't start, and return its output. There's nothing to stop afterwards."""
    return subprocess.run(
        [str(CONSOLE), "serve"], env=os.environ | settings, capture_output=True, text=True, timeout=30, check=False
    )


def _is_one_line(done: subprocess.CompletedProcess[str], *expected: str) -> None:
    assert (done.returncode, done.stdout) == (2, ""), done.stderr
    assert done.stderr.startswith("quorumscope: "), done.stderr
    assert done.stderr.count("\n") == 1, done.stderr
    for word in expected:
        assert word in done.stderr


def test_an_invalid_setting_is_a_one_line_error() -> None:
    done = _serve(DATABASE_URL="http://hunter2@cache")
    _is_one_line(done, "DATABASE_URL must be")
    assert "hunter2" not in done.stderr


def test_a_port_in_use_is_a_one_line_error(tmp_path: Path) -> None:
    with socket.create_server(("127.0.0.1", 0)) as other:
        port = other.getsockname()[1]
        done = _serve(HOST="127.0.0.1", PORT=str(port), QUORUMSCOPE_DATA=str(tmp_path))
    _is_one_line(done, f"cannot listen on 127.0.0.1:{port}", "in use", "set PORT")
