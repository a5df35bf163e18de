"""The small lesson that ``quorumscope lessons new`` creates."""

from webapp.lessons.library import SHIPPED

PROSE, EXPERIMENT = ((SHIPPED / f"skeleton.{suffix}").read_text(encoding="utf-8") for suffix in ("html", "yaml"))
