---
removed_features:
  - The filters that printed a deprecation warning are gone. If a play of yours used one, import the playbook or the role that does its job.
    The role ``node`` builds and checks the model (``vip_model``, ``vip_problems``); ``status.yml``, ``history.yml`` and
    ``cloudvip status --json`` report (``cluster_status``, ``vip_holders``, ``cluster_history``); the roles ``oci`` and ``openstack`` make the
    clouds' objects (``oci_*``, ``openstack_*``); the roles ``pacemaker``, ``keepalived`` and ``vip_agent`` write the nodes' configuration.
  - The module ``oci_preview`` is gone. Run the modules themselves with ``check_mode`` set to true.
  - '``update.yml`` and ``drill.yml`` refuse nodes with cloudvip 0.3.0 or older. ``status.yml`` judges none with 0.2.0 or older. Run ``site.yml``.'
