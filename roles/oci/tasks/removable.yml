---
- name: Removable | Look on the controller, once for the cluster
  when: inventory_hostname == __oci_present_nodes | first
  delegate_to: localhost
  vars:
    # Not the keyword `become`: a variable of the inventory would override it.
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  module_defaults:
    group/cloudvip.ha.oci: "{{ __oci_connection }}"
  block:
    # The primary addresses tell the compartments of the subnets, in which the policies are.
    - name: Removable | Find the VIPs and the nodes' own addresses
      cloudvip.ha.oci_private_ip_info:
        # Any node may hold a VIP.
        vnic_ids: "{{ __oci_vnics_of_first | map(attribute='vnic_id') | union(__oci_absent_vnics) }}"
        unassigned: true
        addresses: "{{ __oci_vnics_of_first | map(attribute='private_ip') | list + oci_model.absent | map(attribute='address') | list }}"
        references: true
      register: __oci_found
      vars:
        __oci_vnics_of_first: "{{ hostvars[__oci_present_nodes | first].ansible_facts.cloudvip_vnic.vnics }}"

    - name: Removable | Refuse to delete what something else needs
      ansible.builtin.assert:
        that: __oci_problems | length == 0
        fail_msg: "{{ __oci_problems | join('\n') }}"
        quiet: true
      vars:
        __oci_problems: "{{ oci_model | cloudvip.ha.oci_foreign_references(__oci_found.private_ips) }}"
