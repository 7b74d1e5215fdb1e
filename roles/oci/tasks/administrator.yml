---
- name: Administrator | Show the IAM setup for an administrator, if the playbook does not manage IAM
  when: __oci_result.found.for_administrator is defined
  block:
    - name: Administrator | Find out whether the nodes lack permissions
      cloudvip.ha.oci_objects:
        step: needs_administrator
        nodes: "{{ __oci_present_nodes }}"
        model: "{{ __oci_wanted_model | default(omit) }}"
        compartment_id: "{{ oci_compartment_id }}"
        private_ips: "{{ __oci_result.vips }}"
      register: __oci_administrator

    - name: Administrator | Show the dynamic group's rule and the policy statements
      ansible.builtin.debug:
        msg: "{{ __oci_result.found.for_administrator }}"
      when: __oci_administrator.is_needed
