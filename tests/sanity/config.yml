---
# Settings of ansible-test, which has one range of Pythons for all modules. The clouds' modules run on the controller, and need
# Python 3.10. The modules for nodes also run on 3.6, which `make lint` and `make matrix` check.
modules:
  python_requires: ">=3.10"
