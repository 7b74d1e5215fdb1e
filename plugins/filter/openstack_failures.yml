---
DOCUMENTATION:
  name: openstack_failures
  author: The cloudvip authors
  version_added: "0.2.0"
  short_description: Say what each node lacks in OpenStack
  description:
    - Kept for compatibility; the roles do not use it.
    - Turns the plans of two modules into failures, in the form in which C(cloudvip doctor --json) prints them.
    - If a module has failed, the first node reports why.
  positional: _input, security, vnics
  options:
    _input:
      description: The result of M(cloudvip.ha.openstack_address_pair) in check mode.
      type: dict
      required: true
    security:
      description: The result of M(cloudvip.ha.openstack_security_group) in check mode, or that of the skipped task.
      type: dict
      required: true
    vnics:
      description: The fact C(cloudvip_vnic) of each node, by the node's name.
      type: dict
      required: true
EXAMPLES: |
  - name: Report what a node lacks
    ansible.builtin.fail:
      msg: "{{ failures[inventory_hostname] | cloudvip.ha.doctor_report }}"
    vars:
      failures: "{{ pairs | cloudvip.ha.openstack_failures(security, vnics) }}"
RETURN:
  _value:
    description: For each node, the list of its failures.
    type: dict
    sample:
      web1: []
      web2:
        - {subject: 192.0.2.50, text: Neutron drops what this node sends from it, remedy: run the site playbook, permissions: []}
