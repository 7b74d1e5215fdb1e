---
# Prepares the quorum server and the nodes' certificates before corosync.conf refers to the device. Private keys never leave their hosts.

- name: Quorum | Read the CA certificate of the quorum server
  ansible.builtin.slurp:
    src: /etc/corosync/qnetd/nssdb/qnetd-cacert.crt
  delegate_to: "{{ __pacemaker_quorum_device }}"
  become: true
  register: __pacemaker_qnetd_ca
  # corosync-qnetd may not be installed yet.
  failed_when: false
  ignore_unreachable: true
  when: inventory_hostname == __pacemaker_first_node

# A cluster that already uses the quorum device can be reconfigured while the server is unreachable.
- name: Quorum | Refuse to add a quorum device whose server is unreachable
  ansible.builtin.assert:
    that: __pacemaker_qnetd_ca.unreachable is not defined or 'quorum.device.' in __pacemaker_state.running
    fail_msg: >-
      cloudvip_quorum_device = '{{ __pacemaker_quorum_device }}': expected a host to which Ansible can connect.
      {{ __pacemaker_qnetd_ca.msg | default('') }}. The cluster was not changed.
    quiet: true
  when: inventory_hostname == __pacemaker_first_node

# corosync-qnetd identifies a cluster only by its name, and would treat two clusters with the same name as one.
- name: Quorum | List the nodes that use the quorum server under this cluster's name
  ansible.builtin.command:
    argv: [corosync-qnetd-tool, -l, -c, "{{ pacemaker_model.cluster }}"]
  delegate_to: "{{ __pacemaker_quorum_device }}"
  become: true
  register: __pacemaker_qnetd_clients
  changed_when: false
  check_mode: false
  # corosync-qnetd may not be running yet.
  failed_when: false
  when:
    - inventory_hostname == __pacemaker_first_node
    - __pacemaker_qnetd_ca.content is defined
    - not __pacemaker_plan.uses_device

- name: Quorum | Refuse a quorum server that another cluster with the same name uses
  ansible.builtin.assert:
    that: "'Node ID' not in __pacemaker_qnetd_clients.stdout | default('')"
    fail_msg: >-
      cloudvip_quorum_device = '{{ __pacemaker_quorum_device }}': expected a host that no other cluster named '{{ pacemaker_model.cluster }}' uses.
      Name another host, or give a new cluster another name with cloudvip_cluster. The cluster was not changed.
    quiet: true
  when: inventory_hostname == __pacemaker_first_node

- name: Quorum | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes is not subset(ansible_play_hosts)

- name: Quorum | Set up the quorum server and the nodes' certificates
  ansible.builtin.include_tasks: quorum_server.yml
  when: hostvars[__pacemaker_first_node].__pacemaker_qnetd_ca.unreachable is not defined
