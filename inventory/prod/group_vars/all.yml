---
# For all clusters of this inventory: how Ansible reaches the nodes, and with which account it sets
# up the cloud.

# The user needs sudo; `opc` on Oracle's images, `debian` or `ubuntu` on others.
ansible_user: opc
# ansible_ssh_private_key_file: ~/.ssh/id_ed25519

# The account that creates the dynamic group, the policy and the VIPs' address objects. Only this
# machine uses it, while the playbook runs; the nodes use their instance principals.
# By default this is the profile DEFAULT of ~/.oci/config.
# cloudvip_oci_config_file: ~/.oci/config
# cloudvip_oci_config_profile: DEFAULT

# Installs Oracle's CLI on every node in Oracle Cloud (800 MB), to move VIPs by hand in an emergency:
# see docs/emergencies.md. Root's `oci` acts as the instance. Failover does not need it. Oracle Linux
# 8 and 9 have a package, and other systems need PyPI: see roles/oci_cli/README.md.
cloudvip_oci_cli: true

# Writes metrics for Prometheus on every node, see docs/notifications.md.
# cloudvip_metrics: true

# The playbook opens the cluster's ports in the firewall that a node has. If a node has none, the
# cloud's security rules alone protect it. This setting installs a firewall that only admits SSH
# on port 22 and the cluster.
# firewall_provider: firewalld
