---
# A standby cannot see that Neutron would drop its packets. So compare the nodes' ports with what the cluster needs.
- name: Permissions | Look at the nodes' ports
  when: inventory_hostname == __openstack_present_nodes | first
  delegate_to: localhost
  vars:
    # Not the keyword `become`: a variable of the inventory would override it.
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    __openstack_needed: >-
      {{ openstack_vips | cloudvip.ha.openstack_needed(cluster=openstack_cluster, engine=openstack_engine, vnics=__openstack_vnics) }}
  module_defaults:
    group/cloudvip.ha.openstack: "{{ __openstack_connection }}"
  block:
    - name: Permissions | Find the addresses that a node may not use
      cloudvip.ha.openstack_address_pair:
        pairs: "{{ __openstack_needed.pairs }}"
      check_mode: true
      diff: false
      changed_when: false
      # The next task reports why the cloud could not be asked.
      failed_when: false
      register: __openstack_pairs_found

    - name: Permissions | Warn of distributed routers
      ansible.builtin.debug:
        msg: "{{ __openstack_pairs_found.notices }}"
      when: __openstack_pairs_found.notices | default([]) | length > 0

    - name: Permissions | Find the nodes that are not in the security group
      cloudvip.ha.openstack_security_group:
        name: "{{ openstack_security_group }}"
        cluster: "{{ openstack_cluster }}"
        rules: "{{ __openstack_needed.rules }}"
        purge_rules: false
        ports: "{{ __openstack_needed.members }}"
      check_mode: true
      diff: false
      changed_when: false
      failed_when: false
      register: __openstack_security_found
      when: openstack_security | bool

    - name: Permissions | Store what each node lacks
      ansible.builtin.set_fact:
        openstack_failures: "{{ __openstack_pairs_found | cloudvip.ha.openstack_failures(__openstack_security_found, __openstack_vnics) }}"
