---
# A node may answer although a person has listed it: one that is back already, or a mistaken name.
- name: Absent | Ask the absent nodes that answer all the same whether an engine runs
  ansible.builtin.command:
    argv:
      - systemctl
      - list-units
      - --no-legend
      - --plain
      - --state=active
      - corosync.service
      - pacemaker.service
      - keepalived.service
      - cloudvip-elector.service
  register: __node_absent_units
  changed_when: false
  check_mode: false
  failed_when: false
  ignore_unreachable: true
  when:
    - inventory_hostname in node_absent_nodes
    - __node_asked is not unreachable

- name: Absent | Refuse to go on without a node that the run needs
  ansible.builtin.fail:
    msg: "{{ __node_refusal }}"
  vars:
    __node_problems: "{{ __node_recalled.problems }}"
  when:
    - inventory_hostname == __node_first
    - __node_problems | length > 0

- name: Absent | Store what the others remember
  ansible.builtin.set_fact:
    node_remembered: "{{ __node_recalled.facts }}"

- name: Absent | Go on without them
  ansible.builtin.meta: end_host
  when: inventory_hostname in node_absent_nodes
