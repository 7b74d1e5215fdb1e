---
DOCUMENTATION:
  name: corosync_ids
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: Choose the node ids of a corosync cluster
  description:
    - Kept for compatibility; the roles do not use it.
    - Returns an id for each node. A running corosync fails if the id of any node changes in its configuration.
    - So a node keeps the id that it has in the members' files, wherever it is in the list. A new node gets the next number above
      all known ids, even if other nodes have left.
    - Refuses files in which a node has several ids or an id several nodes, and members that are missing in their own file.
    - Refuses a list that would cost the running nodes their quorum, for example more new nodes than members.
    - Ignores nodes at 127.0.0.1, which are from the default configuration of the distributions.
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
EXAMPLES: |
  - name: Show the ids
    ansible.builtin.debug:
      msg: "{{ ['vr1', 'vr2', 'vr4'] | cloudvip.ha.corosync_ids(files={'vr1': text}, running={}) }}"
    vars:
      text: |
        nodelist {
          node {
            name: vr2
            nodeid: 2
            ring0_addr: 192.0.2.12
          }
          node {
            name: vr1
            nodeid: 1
            ring0_addr: 192.0.2.11
          }
        }
RETURN:
  _value:
    description: The node ids.
    type: dict
    sample: {vr1: 1, vr2: 2, vr4: 3}
