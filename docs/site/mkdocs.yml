# For `make site`. tests/project/docs/build_site.py adds the pages and their order.
site_name: Conclave
use_directory_urls: false
theme:
  name: material
  font: false  # the site requests nothing from other hosts
  features: [navigation.tabs, navigation.sections, navigation.footer]
plugins:
  - search: { separator: '[\s\-,:=()\[\]{}"]+' }  # names in code are words too
extra_css: [site.css]
markdown_extensions:
  - pymdownx.highlight: { pygments_lang_class: true }
  - pymdownx.superfences
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify { kwds: { case: lower } }  # the anchors of GitHub
