---
deprecated_features:
  - >-
    The 65 filters that the playbooks and roles no longer use, such as ``vip_model`` and ``cluster_status``, will be removed in 1.0.0.
    Until then they work as before, and print a deprecation warning. ``meta/runtime.yml`` lists them.
