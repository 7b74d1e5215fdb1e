---
- name: Assign | Work on the controller
  delegate_to: localhost
  vars:
    # Not the keyword `become`: a variable of the inventory would override it.
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  module_defaults:
    group/cloudvip.ha.openstack: "{{ __openstack_connection }}"
  block:
    - name: Assign | Plan the floating IPs
      cloudvip.ha.openstack_plan:
        step: references
        model: "{{ openstack_model }}"
        nodes: "{{ openstack_nodes }}"
        ports: "{{ openstack_ports }}"
      register: __openstack_references

    - name: Assign | Give the VIPs their floating IPs
      cloudvip.ha.openstack_floating_ip:
        cluster: "{{ openstack_cluster }}"
        network: "{{ openstack_external_network | default(omit, true) }}"
        ports: "{{ __openstack_references.requests.members }}"
        floating_ips: "{{ __openstack_references.requests.floating_ips }}"
