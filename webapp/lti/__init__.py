"""LTI 1.3: students come from a platform such as Moodle, and their points go back. See docs/guides/lti.md."""
