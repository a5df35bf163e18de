# /// script
# requires-python = ">= 3.14"
# ///
"""Install Quorumscope into .venv, in its tested versions, and serve the code in this folder.

run.py [OPTION ...]           takes the options of `quorumscope serve`, such as --share and --port
run.py --install [NAME ...]   only installs it, with these files from requirements/: site (a server's extras),
                              build-site (the lab and the docs), images, or notebook
"""

import sys

if __name__ == "__main__":
    # Older versions can't even read the other files.
    if sys.version_info < (3, 14):  # noqa: UP036
        sys.exit("Quorumscope needs Python 3.14 or newer, so install that, and try again.")

    from pathlib import Path

    # Python leaves this out with PYTHONSAFEPATH.
    sys.path.insert(0, str(Path(__file__).resolve().parent))
    from tools.install.main import main

    sys.exit(main(sys.argv[1:]))
