---
bugfixes:
  - >-
    A wrong setting of the role ``vip_agent``, or a version of cloudvip that does not work on a node, left a healthy cluster unable to fail over.
    The run now tries a new program and configuration beside those in force, and switches no node unless they work on all of them.
  - A run does not wait for an untrusted certificate or a missing ``openssl``, and a claim fails at once for them.
  - >-
    A run refuses ``pacemaker_properties`` and ``pacemaker_resource_defaults`` with which a VIP group would stop or not fail over, and timers
    of either engine that are outside of their ranges.
