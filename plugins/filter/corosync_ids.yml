---
DOCUMENTATION:
  name: corosync_ids
  version_added: "0.1.0"
  short_description: Choose the node ids of a corosync cluster
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input, files, running, device, addresses
  options:
    _input:
      description: The cluster's nodes by name.
      type: list
      elements: str
      required: true
    files:
      description: For each member of the cluster that has a C(corosync.conf), its text.
      type: dict
      required: true
    running:
      description:
        - For each member, the output of C(corosync-cmapctl nodelist. quorum.), which is what the running corosync uses. The file may
          already differ from it.
        - Empty for a member on which corosync does not run.
      type: dict
      required: true
    device:
      description: Whether the cluster is to have a quorum device. Until a new one has a vote, the nodes need more than half of theirs.
      type: bool
      default: false
      version_added: "0.2.0"
    addresses:
      description:
        - The address of each node. If a node's files have another one, a new machine has taken its name, and gets an id of its own.
      type: dict
      version_added: "0.2.0"
