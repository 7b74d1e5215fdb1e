---
minor_changes:
  - "``ansible-doc -l`` no longer lists the collection's internal actions. Most of them have been replaced by one internal action."
