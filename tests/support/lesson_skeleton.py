"""The small lesson that ``quorumscope lessons new`` creates."""

from webapp.lessons.lesson import SHIPPED

PROSE, EXPERIMENT = ((SHIPPED / f"skeleton.{suffix}").read_text(encoding="utf-8") for suffix in ("html", "yaml"))
