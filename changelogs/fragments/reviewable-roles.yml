---
minor_changes:
  - The README of a role shows only the entry points and inputs that are meant for users, with their defaults in plain words.
    The others keep working, and ``ansible-doc -t role`` lists them.
  - Tasks that change a node or a cloud through ``cloudvip.ha.call`` list their modules and commands in ``runs``, and
    ``plugins/functions.md`` is an index of the called functions.
