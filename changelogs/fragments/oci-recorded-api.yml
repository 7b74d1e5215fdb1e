---
bugfixes:
  - The drill ``assumptions`` expected a ``vnicId`` in the response to a move, which Oracle Cloud does not send. It now reads the address again.
  - In the lab, launching an instance beside the nodes of a topology no longer ends the lab on a host with real-time cgroups.
