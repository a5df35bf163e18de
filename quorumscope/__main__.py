"""The command, as ``quorumscope`` and as ``python -m quorumscope``."""

from webapp.cli import main

if __name__ == "__main__":
    main(prog_name="quorumscope")
