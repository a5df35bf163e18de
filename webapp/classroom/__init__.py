"""Classes: a teacher leads, and students watch, experiment, and predict. A class's state is computed from its log.

Start with ``model``. ``people``, ``lecture``, and ``own_chapters`` build on it, and ``registry`` puts them together.
"""
