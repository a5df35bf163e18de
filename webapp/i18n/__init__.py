"""Translations, in ``<language>/``.

``python -m webapp.cli.translations`` writes the template for new ones, and checks all translations.
"""
