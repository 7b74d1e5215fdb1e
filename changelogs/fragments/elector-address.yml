---
bugfixes:
  - >-
    The playbook refuses a ``cloudvip_elector`` that does not lead to each node itself, because all nodes would get the same answer.
    ``cloudvip doctor`` says when no node leads.
  - The playbook ``vips`` refuses a changed elector, fencing tag or instance, which only the playbook ``site`` applies.
  - A cluster whose nodes ask an elector changes to another engine in one run. The first run used to fail.
