"""Read the texts and their translations from webapp/content/words.

``python -m webapp.cli.translations`` writes the template for new translations, and checks all of them.
"""
