"""Print the experiments of all lessons as JSON, for the tests in this folder."""

import msgspec

from webapp.lessons.lesson import built_in

print(msgspec.json.encode({lesson.slug: lesson.experiment for lesson in built_in()}).decode())
