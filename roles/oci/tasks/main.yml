---
- name: Plan
  ansible.builtin.import_tasks: step.yml
  vars:
    __oci_function: plan_cloud_objects
    __oci_title: Compare the cluster with the cloud, and refuse to change what belongs to others

- name: Refuse a VIP that two clusters have
  cloudvip.ha.call:
    function: refuse_shared_addresses
    plan: __oci_done
    objects: vips
  run_once: true

- name: Add
  ansible.builtin.import_tasks: step.yml
  vars:
    __oci_function: create_cloud_objects
    __oci_title: Reserve the addresses, and permit the nodes to move them and to reach each other

- name: Show new permissions
  ansible.builtin.import_tasks: administrator.yml
  vars:
    __oci_wanted_model: "{{ oci_model }}"

- name: Store the private IPs and the completed model
  ansible.builtin.set_fact:
    oci_private_ips: "{{ __oci_done.vips }}"
    oci_completed_model: "{{ __oci_done.completed_model }}"
  when: inventory_hostname == __oci_present_nodes | first
