"""Install the pip that comes with Python. ensurepip is slower, because it compiles all of pip and setuptools."""

import ensurepip
import subprocess
import sys
import sysconfig
from importlib import metadata
from pathlib import Path
from zipfile import ZipFile


def main() -> None:
    if any(package.read_text("INSTALLER") for package in metadata.distributions(name="pip")):
        return
    # Debian and Fedora keep the wheel in their own folder.
    folder = sysconfig.get_config_var("WHEEL_PKG_DIR") or Path(ensurepip.__file__).with_name("_bundled")
    wheel = next(Path(folder).glob(f"pip-{ensurepip.version()}-*.whl"), None)
    if not wheel:
        ensurepip.bootstrap(default_pip=True)
        return
    with ZipFile(wheel) as archive:
        archive.extractall(sysconfig.get_path("purelib"))
    # This adds the command `pip`.
    options = ("--no-index", "--no-compile", "--ignore-installed", "--disable-pip-version-check")
    subprocess.run([sys.executable, "-m", "pip", "install", *options, wheel], check=True)


if __name__ == "__main__":
    main()
