---
# The tasks call the API from the controller, once for each cluster. They set the variable `ansible_become`, because one in the inventory would
# override the keyword `become`.
- name: Plan the cloud changes, and refuse to change objects that the cluster does not own
  cloudvip.ha.oci_objects:
    step: plan
    model: "{{ oci_model }}"
    nodes: "{{ oci_nodes }}"
    former: "{{ oci_former_nodes }}"
    connection: "{{ __oci_connection }}"
    settings: "{{ __oci_settings }}"
  register: __oci_result
  when: inventory_hostname == __oci_present_nodes | first
  delegate_to: localhost
  vars:
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"

- name: Refuse a VIP address that two clusters of this run both use
  cloudvip.ha.preflight:
    step: shared_addresses
    plan: __oci_result
    objects: vips
  run_once: true

- name: Create the dynamic group, the policy and the security group, and reserve the addresses
  cloudvip.ha.oci_objects:
    step: create
    model: "{{ oci_model }}"
    nodes: "{{ oci_nodes }}"
    former: "{{ oci_former_nodes }}"
    connection: "{{ __oci_connection }}"
    settings: "{{ __oci_settings }}"
    earlier: "{{ __oci_result | default({}) }}"
  register: __oci_result
  when: inventory_hostname == __oci_present_nodes | first
  delegate_to: localhost
  vars:
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"

- name: Show the permissions that an administrator has to grant
  ansible.builtin.include_tasks: administrator.yml
  vars:
    __oci_wanted_model: "{{ oci_model }}"
  when: __oci_result.found.for_administrator is defined

- name: Store the private IPs, and the model with the cloud's IDs
  ansible.builtin.set_fact:
    oci_private_ips: "{{ __oci_result.vips }}"
    oci_completed_model: "{{ __oci_result.completed_model }}"
  when: inventory_hostname == __oci_present_nodes | first
