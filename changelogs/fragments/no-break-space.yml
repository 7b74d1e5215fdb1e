---
minor_changes:
  - The refusal of an inventory file names a no-break space after a key's colon or in the indentation, with its line.
