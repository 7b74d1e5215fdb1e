---
- name: Assign | Work on the controller
  delegate_to: localhost
  vars:
    # Not the keyword `become`: a variable of the inventory would override it.
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  module_defaults:
    group/cloudvip.ha.oci: "{{ __oci_connection }}"
  block:
    - name: Assign | Plan the public IPs and route rules
      cloudvip.ha.oci_plan:
        step: references
        model: "{{ oci_model }}"
        private_ips: "{{ oci_private_ips }}"
      register: __oci_references

    - name: Assign | Give the VIPs their public IPs
      cloudvip.ha.oci_public_ip:
        compartment_id: "{{ oci_compartment_id }}"
        public_ips: "{{ __oci_references.public_ips }}"
      when: __oci_references.public_ips | length > 0

    - name: Assign | Create the route rules whose next hop is a VIP
      cloudvip.ha.oci_route_rule:
        route_table_id: "{{ __oci_table.key }}"
        rules: "{{ __oci_table.value }}"
      loop: "{{ __oci_references.route_tables | dict2items }}"
      loop_control:
        loop_var: __oci_table
        label: "{{ __oci_table.key }}"
