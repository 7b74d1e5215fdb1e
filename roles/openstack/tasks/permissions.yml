---
# A standby cannot see that Neutron would drop its packets. So compare the nodes' ports with what the cluster needs.
- name: Permissions | Work on the controller, once for the nodes that answer
  when: inventory_hostname == __openstack_answering_nodes | first
  delegate_to: localhost
  vars:
    # Not the keyword `become`: a variable of the inventory would override it.
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    __openstack_answering_nodes: "{{ __openstack_present_nodes | select('in', ansible_play_hosts) | list }}"
  block:
    - name: Permissions | Check the nodes' allowed address pairs and security group
      cloudvip.ha.call:
        function: find_openstack_failures
        connection: "{{ __openstack_connection }}"
        nodes: "{{ __openstack_answering_nodes }}"
        vips: "{{ openstack_vips }}"
        engine: "{{ openstack_engine }}"
        settings: "{{ __openstack_settings }}"
      register: __openstack_permissions

    - name: Permissions | Warn of distributed routers
      ansible.builtin.debug:
        msg: "{{ __openstack_permissions.notices }}"
      when: __openstack_permissions.notices | length > 0

    - name: Permissions | Store what each node lacks
      ansible.builtin.set_fact:
        openstack_failures: "{{ __openstack_permissions.failures }}"
