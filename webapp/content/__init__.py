"""The course and all texts. The other packages read this folder, and it imports none of them.

course.yaml     the outline: which lessons each chapter has, and what goes with each lesson
answers.yaml    the short answers
lessons/        an HTML file and a YAML file for each lesson, a skeleton for new ones, and the generated measured.json
incidents/      a YAML file for each real incident
challenges.py   the challenges
exercises/      a Python file for each of the lab's exercises. A server only reads them, so this isn't a package
words/          a folder for each language

asked_until_4_0.json has the titles and predictions that the classes of earlier versions were given. Never change it.
"""
