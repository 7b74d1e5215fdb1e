---
DOCUMENTATION:
  name: pacemaker_membership
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: Compare what the nodes of a Pacemaker cluster know about it
  description:
    - Kept for compatibility; the roles do not use it.
    - Returns the problems for which the playbook must refuse a run before it changes anything.
    - Also returns nodes that the others have removed from the cluster, for example a machine that was replaced and then started again.
  positional: _input
  options:
    _input:
      description: For each node what M(cloudvip.ha.pacemaker_info) has returned there.
      type: dict
      required: true
    model:
      description: The model, see P(cloudvip.ha.vip_model#filter).
      type: dict
      required: true
    mark:
      description: The text with which the role P(cloudvip.ha.pacemaker#role) marks its C(corosync.conf). Files of older versions are recognised too.
      type: str
      required: true
    leaving:
      description: A node that the same run removes. Any other member that runs and is not in the inventory is a problem.
      type: str
      default: ""
      version_added: "0.2.0"
EXAMPLES: |
  - name: Show the reasons to refuse a run
    ansible.builtin.debug:
      msg: "{{ (looks | cloudvip.ha.pacemaker_membership(model=cloudvip_model, mark='managed-by: cloudvip.ha.pacemaker')).problems }}"
    vars:
      looks: "{{ dict(cloudvip_nodes | zip(cloudvip_nodes | map('extract', hostvars, 'cluster'))) }}"
RETURN:
  _value:
    description: The problems and nodes.
    type: dict
    contains:
      problems:
        description: The reasons to refuse a run.
        type: list
        elements: str
      members:
        description: The nodes that have the cluster's key, and that the others have not removed.
        type: list
        elements: str
        version_added: "0.2.0"
      corosync:
        description: The arguments C(files) and C(running) for P(cloudvip.ha.corosync_ids#filter), from these members.
        type: dict
        version_added: "0.2.0"
      outdated:
        description: The nodes that the others have removed from the cluster.
        type: list
        elements: str
      own:
        description: The nodes whose corosync and Pacemaker the role has provably set up.
        type: list
        elements: str
        version_added: "0.2.0"
      deciding:
        description: The nodes on which Pacemaker has VIP groups, and runs or starts at boot.
        type: list
        elements: str
