---
bugfixes:
  - In AWS, a new route led to a node from the start of the first run. ``site.yml`` now creates it when the nodes forward.
  - >-
    With keepalived, the files in ``conf.d/GROUP`` were silently ignored after the group had been renamed. A run now refuses
    that change until they have been moved.
  - "``lab restore`` refused a lab that another release had saved. It now restores those of 0.6.0 and 0.7.0."
  - After a router's deleted routing table had been repaired, a teardown left the address that cloudvip had given the interface.
  - If two of three Pacemaker nodes were dead, the refusal of a new node gave advice that led back to the same refusal.
