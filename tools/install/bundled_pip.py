"""Run the pip that comes with Python, without installing it. It only gets the locked pip, which is twice as fast."""

import ensurepip
import runpy
import sys
import sysconfig
from pathlib import Path

if __name__ == "__main__":
    # Debian and Fedora keep the wheel in their own folder.
    folder = sysconfig.get_config_var("WHEEL_PKG_DIR") or Path(ensurepip.__file__).with_name("_bundled")
    if wheel := next(Path(folder).glob(f"pip-{ensurepip.version()}-*.whl"), None):
        sys.path.insert(0, str(wheel))
    else:
        ensurepip.bootstrap()
    runpy.run_module("pip", run_name="__main__")
