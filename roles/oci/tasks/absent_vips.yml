---
# Delete in the reverse order of creation: first what refers to a VIP, then the VIP, then the VNIC of its POD.
- name: Work on the controller, once for the cluster
  delegate_to: localhost
  vars:
    # Not the keyword `become`: a variable of the inventory would override it.
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    __oci_old_vnics: >-
      {{ oci_model | cloudvip.ha.oci_old_vnics(
           vnics=dict(oci_nodes | zip(oci_nodes | map('extract', hostvars, ['ansible_facts', 'cloudvip_vnic'])))) }}
    __oci_old_private_ips: "{{ __oci_absent_without_vnic.results | map(attribute='private_ips') | list | combine(__oci_absent_found.private_ips) }}"
  module_defaults:
    group/cloudvip.ha.oci: "{{ __oci_connection }}"
  block:
    - name: Absent_vips | Find the private IPs of absent VIPs
      cloudvip.ha.oci_private_ip_info:
        vnic_ids: "{{ __oci_absent_vnics }}"
        unassigned: true
        addresses: "{{ oci_model.absent | map(attribute='address') }}"
        references: true
      register: __oci_absent_found

    - name: Absent_vips | Find the private IPs of PODs for which no node has a VNIC
      cloudvip.ha.oci_private_ip_info:
        subnet_id: "{{ __oci_subnet }}"
        addresses: "{{ oci_model.absent | map(attribute='address') }}"
        references: true
      register: __oci_absent_without_vnic
      loop: "{{ oci_model.absent | selectattr('bindings', 'eq', {}) | map(attribute='subnet_id') | unique }}"
      loop_control:
        loop_var: __oci_subnet

    - name: Absent_vips | Refuse to delete what something else needs
      ansible.builtin.assert:
        that: __oci_problems | length == 0
        fail_msg: "{{ __oci_problems | join('\n') }}"
        quiet: true
      vars:
        __oci_problems: "{{ oci_model | cloudvip.ha.oci_foreign_references(__oci_old_private_ips) }}"

    - name: Absent_vips | Delete the route rules of absent VIPs
      cloudvip.ha.oci_route_rule:
        route_table_id: "{{ __oci_table.key }}"
        rules: "{{ __oci_table.value }}"
      loop: "{{ oci_model | cloudvip.ha.oci_route_rules(__oci_old_private_ips, 'absent') | dict2items }}"
      loop_control:
        loop_var: __oci_table
        label: "{{ __oci_table.key }}"

    - name: Absent_vips | Delete the public IPs of absent VIPs
      cloudvip.ha.oci_public_ip:
        compartment_id: "{{ oci_compartment_id }}"
        public_ips: "{{ __oci_public_ips }}"
      when: __oci_public_ips | length > 0
      vars:
        __oci_public_ips: "{{ oci_model | cloudvip.ha.oci_public_ip_requests(__oci_old_private_ips, 'absent') }}"

    - name: Absent_vips | Delete the private IPs of absent VIPs
      cloudvip.ha.oci_private_ip:
        cluster: "{{ oci_model.cluster }}"
        private_ips: "{{ oci_model | cloudvip.ha.oci_private_ip_requests('absent') }}"

    - name: Absent_vips | Detach the VNICs of absent PODs
      cloudvip.ha.oci_vnic_attachment:
        compartment_id: "{{ oci_compartment_id }}"
        attachments: "{{ __oci_old_vnics }}"
      when:
        - __oci_old_vnics | length > 0
        # Only a VNIC without VIPs can be detached, and check mode has deleted none.
        - not ansible_check_mode
