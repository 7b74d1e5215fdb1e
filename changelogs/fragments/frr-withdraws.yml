---
bugfixes:
  - router - FRR 10.2 and newer went on announcing the networks of a POD whose interface was lost, because the ``unreachable``
    routes matched the documented route map. Their metric is now 4278197081. The upgrade replaces them, and FRR announces each
    network anew.
