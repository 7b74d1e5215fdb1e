---
# A policy that is deleted outside of Ansible is recreated by the next run, and the VIPs stay unchanged.
- name: Delete the policy
  hosts: cloudvip[0]
  gather_facts: false
  module_defaults:
    group/cloudvip.ha.oci: &connection
      config_file_location: "{{ cloudvip_oci_config_file }}"
      endpoint: "{{ cloudvip_oci_endpoint }}"
      ca_bundle: "{{ cloudvip_oci_ca_bundle }}"
  tasks:
    - name: Learn the compartment and the VNICs
      cloudvip.ha.vnic_facts:
      become: true

    - name: Act on the controller
      delegate_to: localhost
      vars:
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
      block:
        - name: Look at the VIPs
          cloudvip.ha.oci_private_ip_info: &vips
            vnic_ids: "{{ ansible_facts.cloudvip_vnic.vnics | map(attribute='vnic_id') }}"
            unassigned: true
            addresses: "{{ cloudvip_vips | map(attribute='address') }}"
          register: side_effect_before
          failed_when: side_effect_before.private_ips | length != cloudvip_vips | length

        - name: Delete the policy
          cloudvip.ha.oci_policy:
            name: cloudvip-pair
            compartment_id: "{{ ansible_facts.cloudvip_vnic.compartment_id }}"
            state: absent
          register: side_effect_policy
          failed_when: side_effect_policy is not changed

- name: Apply the role once more
  ansible.builtin.import_playbook: ../shared/converge.yml

- name: Compare
  hosts: cloudvip[0]
  gather_facts: false
  module_defaults:
    group/cloudvip.ha.oci: *connection
  tasks:
    - name: Look at the VIPs again
      cloudvip.ha.oci_private_ip_info: *vips
      register: side_effect_after
      delegate_to: localhost
      vars:
        ansible_python_interpreter: "{{ ansible_playbook_python }}"

    - name: Insist on the same objects
      ansible.builtin.assert:
        that: side_effect_after.private_ips == side_effect_before.private_ips
