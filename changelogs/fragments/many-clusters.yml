---
minor_changes:
  - A run for many clusters takes less time, because no cluster looks at the failures or the variables of all others.
