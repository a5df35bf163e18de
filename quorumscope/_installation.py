"""Notice if a user's module hides one of ours. ``engine`` and ``webapp`` are common names."""

import sys
from importlib.util import find_spec
from pathlib import Path


def check() -> None:
    """Raise ImportError if ``engine`` or ``webapp`` isn't ours. The command exits with the same message."""
    for name in ("engine", "webapp"):
        if name in sys.modules:
            file = getattr(sys.modules[name], "__file__", None)
        else:
            spec = find_spec(name)
            file = spec.origin if spec else None
        our_file = Path(__file__).parents[1] / name / "__init__.py"
        if file is None or Path(file).resolve() == our_file.resolve():
            continue

        other = Path(file).parent if Path(file).stem == "__init__" else file
        message = f"{other} hides a part of Quorumscope that is also called {name!r}. Please rename it."
        is_command = Path(sys.argv[0]).name == "quorumscope" or sys.orig_argv[1:3] == ["-m", "quorumscope"]
        if is_command:
            print(f"quorumscope: {message}", file=sys.stderr)
            sys.exit(2)  # Status.BAD_INPUT, which can't be imported now
        raise ImportError(message, name=name, path=file)
