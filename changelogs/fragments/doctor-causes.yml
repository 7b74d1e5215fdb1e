---
minor_changes:
  - "``cloudvip doctor`` warns of a broken resolver. The cached addresses of the cloud's API used to hide it until the next boot."
bugfixes:
  - "``cloudvip doctor`` reports a detached interface as one failure, and no longer blames the policy for it."
  - "``cloudvip doctor`` names the unit that an engine waits for during a boot, and no longer advises to start that engine by hand."
