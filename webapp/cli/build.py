"""``quorumscope build-site`` and ``build-runtime``: build a site without a server, or only the engine for browsers."""

import gzip
import shlex
import shutil
import tempfile
from contextlib import suppress
from pathlib import Path

import click

from webapp.cli.console import fail, settings_or_fail
from webapp.server.runtime_folder import BUILDING, runtime_folder
from webapp.settings import ServerSettings


@click.command("build-site")
@click.argument("folder", type=click.Path(path_type=Path))
def build_site(folder: Path) -> None:
    """Build a site that needs no server.

    FOLDER gets everything for a single learner, for any host of static files. If its name ends in .zip, it's a ZIP
    file. The site includes QUORUMSCOPE_LESSONS and QUORUMSCOPE_TRANSLATIONS. See /docs/guides/static-site/.
    """
    # Imported here, so that listing the commands doesn't load the web application.
    from webapp.app import create_app
    from webapp.i18n.translations import BadTranslation
    from webapp.lessons.experiment import BrokenLesson
    from webapp.static_site import CannotBuild, below, build, runtime, write_files

    settings = settings_or_fail()
    try:
        if folder.suffix == ".zip":
            files = below(f"{folder.stem}/", build.build_site(settings, create_app))
            write_files(folder.parent, {folder.name: runtime.zipped(files)})
            click.echo(f"Built {folder}")
        else:
            build.check_folder(folder)
            build.save_site(folder, build.build_site(settings, create_app))
            click.echo(f"Built the site. To try it: python3 -m http.server -b 127.0.0.1 -d {shlex.quote(str(folder))}")
    except (CannotBuild, BrokenLesson, BadTranslation, OSError) as error:
        fail(str(error))


@click.command("build-runtime")
def build_runtime() -> None:
    """Build Python for browsers, for the server to serve.

    The lab needs it. This puts it into QUORUMSCOPE_RUNTIME, or else into the data folder, unless it's up to date. Run
    it again after an upgrade, or if your lessons or translations have changed.
    """
    settings = settings_or_fail()
    folder = runtime_folder(settings)
    if not folder.is_dir():
        _build(settings, folder)
    click.echo(f"The runtime is in {folder}")


def _build(settings: ServerSettings, folder: Path) -> None:
    # Imported here, because most calls have nothing to do.
    from webapp.i18n.languages import Languages
    from webapp.i18n.translations import TRANSLATIONS, BadTranslation
    from webapp.lessons.experiment import BrokenLesson
    from webapp.lessons.lesson import SHIPPED, Library
    from webapp.static_site import CannotBuild, runtime, write_files

    building = folder.with_name(BUILDING)
    try:
        write_files(folder.parent, {BUILDING: b""})
        lessons = Library(SHIPPED, settings.lessons)
        files = runtime.build_runtime(lessons, Languages(TRANSLATIONS, settings.translations))
        # A running server must never see half of the files.
        with tempfile.TemporaryDirectory(dir=folder.parent) as work:
            built = Path(work, folder.name)
            write_files(built, {f"{name}.gz": gzip.compress(content, 6, mtime=0) for name, content in files.items()})
            for older in folder.parent.glob("runtime-" + "[0-9a-f]" * 12):
                shutil.rmtree(older)
            built.rename(folder)
    except (CannotBuild, BrokenLesson, BadTranslation, OSError) as error:
        fail(str(error))
    finally:
        with suppress(OSError):
            building.unlink()
