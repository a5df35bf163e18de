"""``quorumscope build-runtime``: build the files that run the engine in a browser."""

import gzip
import shutil
import tempfile
from pathlib import Path

import click

from webapp.cli.console import fail, settings_or_fail
from webapp.server.runtime_folder import runtime_folder
from webapp.settings import ServerSettings


@click.command("build-runtime")
def build_runtime() -> None:
    """Build Python for browsers, for the server to serve.

    This puts it into QUORUMSCOPE_RUNTIME, unless it's up to date. Run it again after an upgrade, or if your lessons or
    translations have changed.
    """
    settings = settings_or_fail()
    folder = runtime_folder(settings)
    if folder is None:
        fail("Set QUORUMSCOPE_RUNTIME to a folder that the server can read.")
    if not folder.is_dir():
        _build(settings, folder)
    click.echo(f"The runtime is in {folder}")


def _build(settings: ServerSettings, folder: Path) -> None:
    # Imported here, because most calls have nothing to do.
    from webapp.i18n.checks import BadTranslation
    from webapp.i18n.languages import Languages
    from webapp.i18n.po_files import TRANSLATIONS
    from webapp.lessons.library import SHIPPED, Library
    from webapp.lessons.problems import BrokenLesson
    from webapp.static_site import CannotBuild, runtime, write_files

    try:
        lessons = Library(*filter(None, (SHIPPED, settings.lessons)))
        files = runtime.build_runtime(lessons, Languages(*filter(None, (TRANSLATIONS, settings.translations))))
        folder.parent.mkdir(parents=True, exist_ok=True)
        # A running server must never see half of the files.
        with tempfile.TemporaryDirectory(dir=folder.parent) as work:
            built = Path(work, folder.name)
            write_files(built, {f"{name}.gz": gzip.compress(content, 6, mtime=0) for name, content in files.items()})
            for older in folder.parent.glob("runtime-" + "[0-9a-f]" * 12):
                shutil.rmtree(older)
            built.rename(folder)
    except (CannotBuild, BrokenLesson, BadTranslation, OSError) as error:
        fail(str(error))
