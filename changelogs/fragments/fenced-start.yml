---
bugfixes:
  - fencing - the journal says if a fenced instance was started and does not come to run, and in AWS ``cloudvip doctor`` also tries the permission to start it.
  - aws - ``cloudvip doctor`` no longer takes a network interface without room for another address for an API that cannot be reached.
