---
# The model of the cluster, and this node's name in the model.
vip_agent_model: "{{ cloudvip_model if cloudvip_model is defined else lookup('cloudvip.ha.cluster', 'model') }}"
vip_agent_node: "{{ inventory_hostname }}"

# Cluster members that are down. The run skips them.
vip_agent_absent_nodes: "{{ cloudvip_absent_nodes | default('', true) | regex_findall('[A-Za-z0-9_.-]+') }}"

# This node's identity and interfaces, from the module cloudvip.ha.vnic_facts.
vip_agent_vnic: "{{ ansible_facts['cloudvip_vnic'] }}"

# Maps each VIP's address to its OCI private IP, {"id": …, "subnet_id": …}. Needed only if the cloud's role has not added these IDs to the model.
vip_agent_private_ips: {}

# API endpoints for this node, and the CA bundle to trust ("" for the system's).
vip_agent_oci_endpoint: "https://iaas.{{ vip_agent_vnic.region }}.{{ vip_agent_vnic.realm_domain }}"
vip_agent_oci_federation_endpoint: "https://auth.{{ vip_agent_vnic.region }}.{{ vip_agent_vnic.realm_domain }}/v1/x509"
vip_agent_oci_notification_endpoint: "https://notification.{{ vip_agent_vnic.region }}.{{ vip_agent_vnic.realm_domain }}"
vip_agent_oci_ca_bundle: ""
vip_agent_oci_metadata_url: "{{ cloudvip_oci_metadata_url | default('http://169.254.169.254/opc/v2') }}"

# Whether the node writes metrics for Prometheus each minute, and the directory from which node_exporter reads them
# (`--collector.textfile.directory`). The default directory is the one that Debian's package uses.
vip_agent_metrics: "{{ cloudvip_metrics | default(cloudvip_metrics_directory is defined) }}"
vip_agent_metrics_directory: "{{ cloudvip_metrics_directory | default('/var/lib/prometheus/node-exporter') }}"

# The Python interpreter of the agent, 3.6 or newer. The default is the distribution's own, which still works after an OS upgrade.
vip_agent_python: "{{ __vip_agent_python_by_platform | cloudvip.ha.for_platform(ansible_facts) }}"

# The notification hooks that the node calls when VIPs have moved.
vip_agent_notify: "{{ cloudvip_notify | default([]) }}"

# With `cloudvip_cloud: command`: the path on the controller of the script that moves VIPs, and its environment variables.
vip_agent_command: "{{ cloudvip_command | default('') }}"
vip_agent_command_secrets: "{{ cloudvip_command_secrets | default({}) }}"

# The OpenStack credential with which the nodes fence each other. The cloud's role stores it as a fact of the first node.
vip_agent_fencing_credential: >-
  {{ vip_agent_model.nodes | default([]) | map('extract', hostvars, vip_agent_model.cloud | default('') ~ '_fencing_credential')
  | select('defined') | first | default({}) }}

# Whether to hide the hooks and the fencing credential in Ansible's output. The URL of a web hook is often a secret.
vip_agent_secure_logging: "{{ cloudvip_secure_logging | default(true) }}"

# How many seconds to wait for the permission to read and move the VIPs. A new policy takes effect after seconds, a change of a
# dynamic group after minutes.
vip_agent_prove_timeout: 300

# Whether `tasks_from: examine` also checks the cluster. The site playbook does not: it runs `examine` before it forms the cluster.
vip_agent_examine_cluster: false

# Required permissions that no policy grants, for the error message of `tasks_from: prove`. Null if the policies were not read.
vip_agent_missing_permissions:

# How many seconds `tasks_from: verify` waits until the cloud delivers each VIP to the node that has it on an interface.
vip_agent_verify_timeout: 120
