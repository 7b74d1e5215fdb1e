---
# Delete in the reverse order of creation: first what refers to a VIP, then the VIP, then the VNIC of its POD.
- name: Delete | Work on the controller
  delegate_to: localhost
  vars:
    # Not the keyword `become`: a variable of the inventory would override it.
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  module_defaults:
    group/cloudvip.ha.oci: "{{ __oci_connection }}"
  block:
    - name: Delete | Find the absent VIPs, and refuse to delete what something else needs
      cloudvip.ha.oci_plan:
        step: absent
        model: "{{ oci_model }}"
        nodes: "{{ oci_nodes }}"
        engine: "{{ oci_engine }}"
        security_rules: "{{ __oci_planned.security_rules | default([]) }}"
      register: __oci_unwanted

    - name: Delete | Delete the route rules of absent VIPs
      cloudvip.ha.oci_route_rule:
        route_table_id: "{{ __oci_table.key }}"
        rules: "{{ __oci_table.value }}"
      loop: "{{ __oci_unwanted.route_tables | dict2items }}"
      loop_control:
        loop_var: __oci_table
        label: "{{ __oci_table.key }}"

    - name: Delete | Delete the public IPs of absent VIPs
      cloudvip.ha.oci_public_ip:
        compartment_id: "{{ oci_compartment_id }}"
        public_ips: "{{ __oci_unwanted.public_ips }}"
      when: __oci_unwanted.public_ips | length > 0

    - name: Delete | Delete the private IPs of absent VIPs
      cloudvip.ha.oci_private_ip:
        cluster: "{{ oci_model.cluster }}"
        private_ips: "{{ __oci_unwanted.private_ips }}"
      when: __oci_unwanted.private_ips | length > 0

    - name: Delete | Detach the VNICs of absent PODs
      cloudvip.ha.oci_vnic_attachment:
        compartment_id: "{{ oci_compartment_id }}"
        attachments: "{{ __oci_unwanted.attachments }}"
      when: __oci_unwanted.attachments | length > 0

    - name: Delete | Remove the security rules that only the previous engine needed
      cloudvip.ha.oci_network_security_group:
        name: "{{ oci_network_security_group }}"
        compartment_id: "{{ oci_compartment_id }}"
        rules: "{{ __oci_unwanted.security_group.rules }}"
        purge_rules: false
        vnic_ids: "{{ __oci_unwanted.security_group.vnic_ids }}"
      when: __oci_unwanted.security_group | length > 0

# A VIP that is deleted from the inventory stays reserved in the cloud until a run deletes its object.
- name: Delete | List reserved VIPs that are not in the inventory
  ansible.builtin.debug:
    msg: >-
      Still reserved in the cloud, and not in cloudvip_vips: {{ __oci_planned.unlisted | join(', ') }}.
      To delete them, put these lines there for one run.
  when: __oci_planned.unlisted | default([]) | length > 0
