---
DOCUMENTATION:
  name: oci_shared_addresses
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: List addresses that two clusters both want to use
  description:
    - Kept for compatibility; the roles do not use it.
    - Compares the plans of M(cloudvip.ha.oci_private_ip) for the clusters of a run. Two clusters may have the same address in different
      subnets.
  positional: _input, hostvars
  options:
    _input:
      description: The hosts of all clusters.
      type: list
      elements: str
      required: true
    hostvars:
      description: The C(hostvars) of Ansible. The plans are in C(__oci_planned).
      type: dict
      required: true
EXAMPLES: |
  - name: Refuse a VIP that two clusters have
    ansible.builtin.fail:
      msg: "{{ shared | join('; ') }}"
    when: shared | length > 0
    vars:
      shared: "{{ ansible_play_hosts_all | cloudvip.ha.oci_shared_addresses(hostvars) }}"
RETURN:
  _value:
    description: The problems. Empty if there are none.
    type: list
    elements: str
