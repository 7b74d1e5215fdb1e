---
argument_specs:
  main:
    short_description: Install the program that moves VIPs
    description:
      - Installs the mover (the OCF agent C(ocf:cloudvip:vips) and the command C(cloudvip)), its configuration, and the timer that renews its token.
      - On nodes that have a configuration, it first tests a new program or configuration beside the installed one, and switches no node of a cluster
        unless it works on all of them.
    author: The cloudvip authors
    version_added: "0.1.0"
    options:
      vip_agent_model: &model
        description: The cluster's model, which the role P(cloudvip.ha.node#role) builds.
        type: dict
      vip_agent_node: &node
        description: The name of this node in the model.
        type: str
      vip_agent_absent_nodes: &absent_nodes
        description: The nodes of the cluster that the run leaves out. All others must pass the trial before any of them is switched.
        type: list
        elements: str
        version_added: "0.2.0"
      vip_agent_prove_timeout: &prove_timeout
        description: How many seconds to wait for the permission to read and move the VIPs.
        type: int
        default: 300
      vip_agent_vnic: &vnic
        description: The node's identity and interfaces, see M(cloudvip.ha.vnic_facts).
        type: dict
      vip_agent_oci_endpoint: &endpoint
        description: Base address of the Core Services API. By default the region's.
        type: str
      vip_agent_oci_federation_endpoint: &federation_endpoint
        description: Address at which the node exchanges its certificate for a token. By default the region's.
        type: str
      vip_agent_oci_notification_endpoint: &notification_endpoint
        description: Base address of the Notifications API, for topics in C(cloudvip_notify). By default the region's.
        type: str
      vip_agent_oci_ca_bundle: &ca_bundle
        description: Path on the node of the CA certificates with which the program verifies the API. Empty for the system's own.
        type: str
        default: ""
      vip_agent_oci_metadata_url: &metadata_url
        description: Base address of the instance metadata service.
        type: str
        default: http://169.254.169.254/opc/v2
      vip_agent_python: &python
        description: >-
          Path of the Python interpreter that runs the program. By default C(/usr/bin/python3), on Enterprise Linux 8
          C(/usr/libexec/platform-python).
        type: path
      vip_agent_metrics: &metrics
        description: >-
          Whether the node writes metrics for Prometheus each minute. It also does if only C(cloudvip_metrics_directory) is set.
        type: bool
        default: false
      vip_agent_metrics_directory: &metrics_directory
        description: The directory from which node_exporter reads the metrics, its option C(--collector.textfile.directory).
        type: path
        default: /var/lib/prometheus/node-exporter
      vip_agent_notify: &notify
        description: The notification hooks that the node calls when VIPs have moved, see C(node_notify) of the role C(node).
        type: raw
        default: []
      vip_agent_command: &command
        description: With C(cloudvip_cloud=command), the absolute path on the controller of the script that moves VIPs.
        type: str
        default: ""
        version_added: "0.4.0"
      vip_agent_command_secrets: &command_secrets
        description: The environment variables of that script. Only root can read them on the node.
        type: raw
        default: {}
        version_added: "0.4.0"
      vip_agent_fencing_credential: &fencing_credential
        description: The OpenStack credential with which the nodes fence each other, see M(cloudvip.ha.openstack_credential_info).
        type: dict
        version_added: "0.2.0"
      vip_agent_secure_logging: &secure_logging
        description: >-
          Keep the hooks and the credential for fencing out of Ansible's output. The address of a web hook is often a secret as well.
        type: bool
        default: true
      vip_agent_private_ips: &private_ips
        description:
          - Needed only if the cloud's role has not completed the model. Maps the address of each VIP to a dictionary with the C(id) and
            C(subnet_id) of its private IP.
        type: dict
        default: {}
  vips:
    short_description: Apply changed VIP groups to the agent's configuration
    description:
      - The part of C(main) that VIPs, services and notifications need. Run it on a node that C(main) has set up.
    author: The cloudvip authors
    version_added: "0.2.0"
    options: &vips
      vip_agent_model: *model
      vip_agent_node: *node
      vip_agent_absent_nodes: *absent_nodes
      vip_agent_prove_timeout: *prove_timeout
      vip_agent_python: *python
      vip_agent_metrics: *metrics
      vip_agent_metrics_directory: *metrics_directory
      vip_agent_vnic: *vnic
      vip_agent_oci_endpoint: *endpoint
      vip_agent_oci_federation_endpoint: *federation_endpoint
      vip_agent_oci_notification_endpoint: *notification_endpoint
      vip_agent_oci_ca_bundle: *ca_bundle
      vip_agent_oci_metadata_url: *metadata_url
      vip_agent_notify: *notify
      vip_agent_command: *command
      vip_agent_command_secrets: *command_secrets
      vip_agent_fencing_credential: *fencing_credential
      vip_agent_secure_logging: *secure_logging
      vip_agent_private_ips: *private_ips
  config:
    short_description: Try and write a changed configuration of the agent
    description:
      - Use it instead of C(main) only if nothing but C(/etc/cloudvip/config.json) differs on the node.
    author: The cloudvip authors
    version_added: "0.4.0"
    options: *vips
  fence:
    short_description: Install the fence agent alone
    description:
      - Installs C(fence_cloudvip), which stops instances in Oracle Cloud, for a cluster that another program has built.
      - C(main) installs it too.
    author: The cloudvip authors
    version_added: "0.2.0"
    options:
      vip_agent_python: *python
  try:
    short_description: Try new health checks before they can take a VIP away
    description:
      - Runs the checks as the user that will run them later, and new checks of services where these run.
      - The run fails if a new check fails on a node that serves VIPs or leaves no standby, and if root would run a script that others may change.
      - Changes nothing. C(main) does the same with checks that this entry point has not tried.
    author: The cloudvip authors
    version_added: "0.1.0"
    options:
      vip_agent_model: *model
      vip_agent_node: *node
      vip_agent_vnic: *vnic
  networks:
    short_description: Refuse networks whose routes would cut the node off from SSH, DNS or the cloud's API
    description:
      - Changes nothing.
    author: The cloudvip authors
    version_added: "0.2.0"
    options:
      vip_agent_model: *model
      vip_agent_vnic: *vnic
  examine:
    short_description: Check whether the node could take the VIPs over
    description:
      - Tries everything that a takeover needs, without moving a VIP. Never fails because of what it finds.
      - Stores the findings of C(cloudvip doctor --json) with the level C(failure) in the fact C(vip_agent_failures).
    author: The cloudvip authors
    version_added: "0.1.0"
    options:
      vip_agent_prove_timeout: *prove_timeout
      vip_agent_examine_cluster:
        description: Whether to also check that the cluster runs and would let the node take over.
        type: bool
        default: false
  prove:
    short_description: Fail if C(tasks_from=examine) has found something that would prevent a takeover
    description:
      - The error says what to do about each finding, and which permissions no policy grants. Changes nothing.
    author: The cloudvip authors
    version_added: "0.1.0"
    options:
      vip_agent_missing_permissions:
        description: The needed permissions that no policy grants. Null if the policies were not read.
        type: list
        elements: str
  adopt:
    short_description: Claim the VIP groups that the node serves already
    description:
      - Run it before the cluster starts, which would stop and restart a group that nobody has claimed. Moves no VIP.
      - Stops the services of a new group on the nodes that do not serve it.
    author: The cloudvip authors
    version_added: "0.1.0"
  verify:
    short_description: Wait until the cloud and the interfaces agree
    description:
      - Waits until the cloud delivers every VIP to the one node that has it on its interface.
      - Applies any change of its groups that the holder has missed.
      - Removes the configuration of interfaces that only removed VIPs needed.
    author: The cloudvip authors
    version_added: "0.1.0"
    options:
      vip_agent_model: *model
      vip_agent_node: *node
      vip_agent_vnic: *vnic
      vip_agent_oci_endpoint: *endpoint
      vip_agent_oci_federation_endpoint: *federation_endpoint
      vip_agent_oci_ca_bundle: *ca_bundle
      vip_agent_oci_metadata_url: *metadata_url
      vip_agent_private_ips: *private_ips
      vip_agent_verify_timeout:
        description: How many seconds to wait for the cloud and the interfaces to agree.
        type: int
        default: 120
  remove:
    short_description: Take the VIPs off the node and remove the mover
    description:
      - Stop the engines first. Needs no cloud.
    author: The cloudvip authors
    version_added: "0.2.0"
    options:
      vip_agent_metrics_directory: *metrics_directory
      vip_agent_model: *model
      vip_agent_node: *node
      vip_agent_oci_ca_bundle: *ca_bundle
      vip_agent_oci_endpoint: *endpoint
      vip_agent_oci_federation_endpoint: *federation_endpoint
      vip_agent_oci_metadata_url: *metadata_url
      vip_agent_private_ips: *private_ips
      vip_agent_vnic: *vnic
