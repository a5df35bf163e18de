"""A later version of Quorumscope: a changed copy of the sources, for real servers and commands."""

import shutil
from pathlib import Path

from engine import ENGINE_VERSION
from tests.support import ROOT
from webapp.bundles import ESBUILD, LIGHTNING_CSS, bundles_of
from webapp.paths import STATIC


class NextVersion:
    """A copy of this checkout in ``folder``.

    Example::

        later = NextVersion(tmp_path / "later").with_new_engine()
        later.replace("webapp/content/course.yaml", "challenges: [slow_mail]", "challenges: []")
        with Server(data_dir, **later.settings) as server: ...
    """

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        for name in ("engine", "quorumscope", "templates", "webapp"):
            shutil.copytree(ROOT / name, folder / name)
        for name in ("dist", "static"):
            (folder / name).symlink_to(ROOT / name)

    @property
    def settings(self) -> dict[str, str]:
        """The environment variables that make a process, and its jobs, run this version."""
        return {"PYTHONPATH": str(self.folder)}

    def replace(self, path: str, old: str, new: str) -> NextVersion:
        """Replace a text that a Python file or a template has exactly once."""
        file = self.folder / path
        assert file.resolve().is_relative_to(self.folder.resolve()), f"{path} is shared with the checkout"
        text = file.read_text()
        assert text.count(old) == 1, f"{path} has {old!r} {text.count(old)} times"
        file.write_text(text.replace(old, new))
        return self

    def with_own_scripts(self, *, can_bundle: bool) -> NextVersion:
        """Stop sharing the scripts and their bundles with the checkout. Without a bundler, the copy is like a wheel."""
        for name in ("dist", "static"):
            (self.folder / name).unlink()
        shutil.copytree(STATIC, self.folder / "static")
        bundles = bundles_of(STATIC)
        self.bundles = shutil.copytree(bundles, self.folder / bundles.relative_to(ROOT))
        for tool in (ESBUILD, LIGHTNING_CSS) if can_bundle else ():
            (self.folder / tool.relative_to(ROOT)).symlink_to(tool)
        return self

    def with_new_engine(self) -> NextVersion:
        old, new = (f"ENGINE_VERSION = {version}\n" for version in (ENGINE_VERSION, ENGINE_VERSION + 1))
        return self.replace("engine/simulation.py", old, new)
