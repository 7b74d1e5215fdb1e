---
# OCI returns the same error for every missing permission, so search the policies to find out which permission is missing.
- name: Permissions | Read the policies from the controller, once for all reachable nodes
  when: inventory_hostname == __oci_answering_nodes | first and oci_iam | bool
  delegate_to: localhost
  vars:
    # Set the variable, because an `ansible_become` in the inventory would override the keyword `become`.
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    __oci_answering_nodes: "{{ __oci_present_nodes | select('in', ansible_play_hosts) | list }}"
  block:
    - name: Permissions | Compare the needed permissions with the policies
      cloudvip.ha.oci_objects:
        step: missing_permissions
        connection: "{{ __oci_connection }}"
        nodes: "{{ __oci_answering_nodes }}"
        tenancy_id: "{{ oci_tenancy_id }}"
        compartment_id: "{{ oci_compartment_id }}"
        dynamic_group: "{{ oci_dynamic_group }}"
        domain: "{{ oci_domain | default(omit, true) }}"
        private_ips: "{{ __oci_result.vips | default(omit) }}"
      register: __oci_permissions

    - name: Permissions | Store the missing permissions
      ansible.builtin.set_fact:
        oci_missing_permissions: "{{ __oci_permissions.missing_permissions }}"
      when: __oci_permissions.missing_permissions is defined
  rescue:
    # Do not fail here, because the run still has to report the failures that the nodes have found.
    - name: Permissions | Report why the policies cannot be read
      ansible.builtin.debug:
        msg: "{{ ansible_failed_result.msg }}"

- name: Permissions | Show the permissions that the nodes need
  ansible.builtin.import_tasks: administrator.yml
