---
# What the nodes need before corosync.conf names the quorum device. A private key never leaves its machine.

- name: Quorum | Read the certificate of the server
  ansible.builtin.slurp:
    src: /etc/corosync/qnetd/nssdb/qnetd-cacert.crt
  delegate_to: "{{ __pacemaker_quorum_device }}"
  become: true
  register: __pacemaker_authority
  # It may not be installed yet.
  failed_when: false
  ignore_unreachable: true
  when: inventory_hostname == __pacemaker_first_node

# A cluster that uses the device already can be changed without it.
- name: Quorum | Refuse a device that cannot be set up
  ansible.builtin.assert:
    that: __pacemaker_authority.unreachable is not defined or 'quorum.device.' in __pacemaker_state.running
    fail_msg: >-
      cloudvip_quorum_device = '{{ __pacemaker_quorum_device }}': expected a host to which Ansible can connect.
      {{ __pacemaker_authority.msg | default('') }}. The cluster was not changed.
    quiet: true
  when: inventory_hostname == __pacemaker_first_node

# The server knows a cluster by its name alone, and would take the nodes of two for those of one.
- name: Quorum | Ask the server who uses it under the name of this cluster
  ansible.builtin.command:
    argv: [corosync-qnetd-tool, -l, -c, "{{ pacemaker_model.cluster }}"]
  delegate_to: "{{ __pacemaker_quorum_device }}"
  become: true
  register: __pacemaker_namesake
  changed_when: false
  check_mode: false
  # It may not run yet.
  failed_when: false
  when:
    - inventory_hostname == __pacemaker_first_node
    - __pacemaker_authority.content is defined
    - not __pacemaker_plan.uses_device

- name: Quorum | Refuse a server that another cluster uses under this name
  ansible.builtin.assert:
    that: "'Node ID' not in __pacemaker_namesake.stdout | default('')"
    fail_msg: >-
      cloudvip_quorum_device = '{{ __pacemaker_quorum_device }}': expected a host that no other cluster named '{{ pacemaker_model.cluster }}' uses.
      Name another host, or give a new cluster another name with cloudvip_cluster. The cluster was not changed.
    quiet: true
  when: inventory_hostname == __pacemaker_first_node

- name: Quorum | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes is not subset(ansible_play_hosts)

- name: Quorum | Set up the server and the nodes' certificates
  ansible.builtin.include_tasks: quorum_server.yml
  when: hostvars[__pacemaker_first_node].__pacemaker_authority.unreachable is not defined
