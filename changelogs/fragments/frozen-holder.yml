---
minor_changes:
  - >-
    With Pacemaker in Oracle Cloud, AWS or with your own script, a holder that loses its quorum keeps its VIPs (``no-quorum-policy=freeze``),
    unless the cluster has services or resources of yours. ``pacemaker_properties: {no-quorum-policy: stop}`` restores the former behaviour.
  - >-
    The location score of a ``preferred_node`` is 20 instead of 50.
