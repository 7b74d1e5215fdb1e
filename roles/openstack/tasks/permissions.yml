---
# A standby cannot detect that Neutron would drop its packets after a takeover, so check the nodes' ports through the API.
- name: Permissions | Check the ports from the controller, once for all reachable nodes
  when: inventory_hostname == __openstack_answering_nodes | first
  delegate_to: localhost
  vars:
    # Set the variable, because an `ansible_become` in the inventory would override the keyword `become`.
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    __openstack_answering_nodes: "{{ __openstack_present_nodes | select('in', ansible_play_hosts) | list }}"
  block:
    - name: Permissions | Check the nodes' allowed address pairs and security group
      cloudvip.ha.openstack_objects:
        step: find_failures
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

    - name: Permissions | Store the failed port checks of each node
      ansible.builtin.set_fact:
        openstack_failures: "{{ __openstack_permissions.failures }}"
