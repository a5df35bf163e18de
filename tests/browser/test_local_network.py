"""A laptop shares the site with a phone. Each has its own network namespace and browser, and there's no internet."""

import secrets
import shlex
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from io import BytesIO
from pathlib import Path
from urllib.parse import urlsplit

import pytest
import zxingcpp
from PIL import Image
from playwright.sync_api import Browser, Page, expect

from tests.support.browser.lecture_hall import LAPTOP, join_as, offers, press
from tests.support.browser.pages import PHONE, live, watch
from tests.support.jobs import wait_until
from tests.support.server import COMMAND, Server
from tools import chromium
from tools.programs import needs_linux, needs_root, program

pytestmark = [pytest.mark.browser, pytest.mark.release("root"), needs_linux, needs_root]


def program_of(browser: Browser) -> str:
    """Return the program that's running. Playwright's ``executable_path`` names one that may not be installed."""
    session = browser.new_browser_cdp_session()
    processes = session.send("SystemInfo.getProcessInfo")["processInfo"]
    session.detach()
    [pid] = [process["id"] for process in processes if process["type"] == "browser"]
    return str(Path(f"/proc/{pid}/exe").readlink())


class Device:
    """A network namespace. A command that begins with ``inside`` runs in it."""

    def __init__(self, folder: Path) -> None:
        self.name = f"quorumscope-{secrets.token_hex(4)}"
        self.inside = [program("nsenter"), f"--net=/run/netns/{self.name}"]
        self._folder = folder

    def ip(self, *commands: str) -> None:
        subprocess.run([*self.inside, program("ip"), "-batch", "-"], input="\n".join(commands), text=True, check=True)

    def serve(self, *command: str) -> Server:
        server = Server(self._folder / "data")
        server.command = [*self.inside, *command]
        return server

    @contextmanager
    def page(self, browser: Browser, viewport: dict) -> Iterator[Page]:
        """Start a browser like ``browser`` on this device."""
        script = self._folder / self.name
        command = shlex.join([*self.inside, program_of(browser)])
        script.write_text(f'#!/bin/sh\nexec {command} --no-proxy-server "$@"\n')
        script.chmod(0o700)
        with browser.browser_type.launch(**chromium.options(str(script))) as own_browser:
            page = own_browser.new_page(viewport=viewport)
            watch(page)
            yield page


def new_device(folder: Path) -> Iterator[Device]:
    device = Device(folder)
    subprocess.run([program("ip"), "netns", "add", device.name], check=True)
    device.ip("link set lo up")
    yield device
    subprocess.run([program("ip"), "netns", "delete", device.name], check=True)


@pytest.fixture
def phone(tmp_path: Path) -> Iterator[Device]:
    yield from new_device(tmp_path)


@pytest.fixture
def laptop(tmp_path: Path) -> Iterator[Device]:
    yield from new_device(tmp_path)


def connect(laptop: Device, phone: Device, interface: str, network: str) -> None:
    """Connect the devices. The laptop's address ends in 23."""
    laptop.ip(f"link add {interface} type veth peer name {interface} netns {phone.name}")
    for device, number in ((laptop, 23), (phone, 1)):
        device.ip(f"address add {network}.{number}/24 dev {interface}", f"link set {interface} up")
    show = [*laptop.inside, program("ip"), "link", "show", interface]
    wait_until(lambda: b"state UP" in subprocess.check_output(show))


def teach(teacher: Page, server: Server) -> None:
    teacher.goto(f"{server.address}teach")
    press(teacher, "Create class")
    teacher.get_by_role("button", name="Teach live").first.click()
    offers(teacher, "Start:")


def scan(page: Page) -> str:
    """Read the QR code from the screen."""
    picture = page.locator(".code-qr")
    picture.evaluate("image => image.decode()")
    (code,) = zxingcpp.read_barcodes(Image.open(BytesIO(picture.screenshot())))
    return code.text


def test_a_phone_joins_by_the_qr_code_and_votes(laptop: Device, phone: Device, browser: Browser) -> None:
    connect(laptop, phone, "wlan0", "192.168.1")
    with (
        laptop.serve(*COMMAND, "--share") as server,
        laptop.page(browser, LAPTOP) as teacher,
        phone.page(browser, PHONE) as student,
    ):
        assert urlsplit(server.address).hostname == "127.0.0.1"
        shared = server.address.replace("127.0.0.1", "192.168.1.23")
        wait_until(lambda: shared in server.output)
        teach(teacher, server)
        expect(teacher.locator("address-warning:visible")).to_have_count(0)
        student.goto(scan(teacher))
        assert not student.evaluate("isSecureContext")
        join_as(student, "Mia")
        expect(student.locator(".frame-title > .chip").first).to_have_text("Mia")
        question = {"type": "go_to_item", "chapter": "replication", "place": 0, "step": "guess"}
        teacher.evaluate("command => void quorumscope.classroom.do(command)", question)
        student.locator("#poll .choice").first.click()
        expect(teacher.locator("#live-count")).to_contain_text("1 of 1 answered")

        teacher.goto(server.sandbox)
        live(teacher)
        press(teacher, "Share")
        for field in ("#share-run", "#share-room"):
            expect(teacher.locator(field)).not_to_have_value("")
            student.goto(teacher.input_value(field))
            expect(student.locator("#stage g.node")).to_have_count(5)


def test_an_open_page_follows_the_laptops_address(laptop: Device, phone: Device, browser: Browser) -> None:
    with laptop.serve("env", "HOST=0.0.0.0", *COMMAND) as server, laptop.page(browser, LAPTOP) as teacher:
        teach(teacher, server)
        expect(teacher.locator("address-warning:visible")).to_contain_text("isn’t connected to a network")
        for network in ("192.168.1", "10.4.4"):
            connect(laptop, phone, "wlan0", network)
            host = f"{network}.23:{urlsplit(server.address).port}"
            expect(teacher.locator(".code-address")).to_have_text(f"{host}/join")
            assert scan(teacher).startswith(f"http://{host}/join/")
            wait_until(lambda host=host: host in server.output)
            laptop.ip("link delete wlan0")


def test_by_default_no_other_device_gets_in_and_the_page_says_why(
    laptop: Device, phone: Device, browser: Browser
) -> None:
    connect(laptop, phone, "wlan0", "192.168.1")
    with laptop.serve("env", "-u", "HOST", *COMMAND) as server, laptop.page(browser, LAPTOP) as teacher:
        teach(teacher, server)
        expect(teacher.locator("address-warning:visible")).to_contain_text("--share")
        expect(teacher.locator(".code-qr")).to_have_count(0)
        knock = f"import socket; socket.create_connection(('192.168.1.23', {urlsplit(server.address).port}))"
        knocked = subprocess.run([*phone.inside, sys.executable, "-c", knock], capture_output=True, check=False)
        assert b"ConnectionRefusedError" in knocked.stderr

        # After the teacher has followed the advice, the open page has a QR code.
        port = str(urlsplit(server.address).port)
        server.stop()
        with laptop.serve(*COMMAND, "--share", "--port", port):
            assert scan(teacher).startswith(f"http://192.168.1.23:{port}/join/")
            expect(teacher.locator("address-warning:visible")).to_have_count(0)


def test_the_address_is_that_of_the_rooms_network(laptop: Device, phone: Device) -> None:
    def found() -> str:
        script = "from webapp.server.http.network import network_address; print(network_address())"
        return subprocess.check_output([*laptop.inside, sys.executable, "-c", script], text=True).strip()

    connect(laptop, phone, "docker0", "172.17.0")
    assert found() == "None"
    for interface, network in (("tun0", "10.8.0"), ("usb0", "169.254.3"), ("wlan0", "192.168.1")):
        connect(laptop, phone, interface, network)
    laptop.ip("route add default via 10.8.0.1")
    assert found() == "192.168.1.23"
    connect(laptop, phone, "eth0", "192.168.9")
    laptop.ip("route replace default via 192.168.9.1")
    assert found() == "192.168.9.23"
    laptop.ip("link set wlan0 down", "route delete default")
    assert found() == "192.168.9.23"
