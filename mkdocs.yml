# The documentation site. Zensical builds it from docs/, and every installation serves it at /docs/.
site_name: Quorumscope docs
site_dir: dist/docs

theme:
  # Pages load nothing from other hosts.
  font: false
  favicon: images/icon.svg
  logo: images/icon.svg
  features: [content.code.copy, navigation.footer, navigation.sections, navigation.tabs]
  palette:
    - { media: "(prefers-color-scheme: light)", scheme: default }
    - { media: "(prefers-color-scheme: dark)", scheme: slate }

extra_css: [theme.css]
extra_javascript: [theme.js, search.js]
# The logo leads back to the app.
extra: { homepage: ../ }
plugins: [search]

markdown_extensions:
  - tables
  - toc: { permalink: true }
  - pymdownx.highlight
  - pymdownx.snippets: { check_paths: true }
  - pymdownx.superfences

nav:
  - Start:
      - Overview: index.md
      - Learners: start/learners.md
      - Teachers: start/teachers.md
      - Operators: start/operators.md
      - Python users: start/python.md
  - Guides:
      - Teach:
          - guides/class.md
          - guides/lti.md
          - guides/lessons.md
          - guides/exercises.md
          - guides/embedding.md
          - guides/translating.md
      - Program:
          - guides/lab.md
          - guides/python.md
          - guides/engine-protocol.md
          - guides/histories.md
          - guides/real-cluster.md
      - Operate:
          - guides/operation.md
          - guides/static-site.md
          - guides/accounts.md
          - guides/security.md
          - recipes/README.md
  - Ideas:
      - ideas/leaderless.md
      - ideas/listing.md
      - Reading list: ideas/reading.md
      - ideas/simplifications.md
      - ideas/real-databases.md
  - Reference:
      - reference/python.md
      - reference/commands.md
      - reference/settings.md
      - reference/guarantees.md
      - reference/limits.md
      - reference/platforms.md
      - reference/files.md
      - reference/http.md
      - reference/stability.md
  - Contribute:
      - contribute/architecture.md
      - contribute/guide.md
      - contribute/extending.md
      - contribute/testing.md
      - contribute/decisions.md
