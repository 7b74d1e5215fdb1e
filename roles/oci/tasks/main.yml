---
# The module cloudvip.ha.oci_cluster does this role's work; call_cloud.yml runs it on the controller. It creates the dynamic group, the policy, the
# security group and the reserved addresses. For plays of your own, oci_dynamic_group, oci_policy and oci_private_ip manage single objects.

- name: Plan the cloud changes
  ansible.builtin.import_tasks: call_cloud.yml
  vars:
    __oci_function: plan_cloud_objects
    __oci_title: Plan the cloud changes, and refuse to change objects that the cluster does not own

- name: Refuse a VIP address that two clusters of this run both use
  cloudvip.ha.call:
    function: refuse_shared_addresses
    plan: __oci_result
    objects: vips
  run_once: true

- name: Create the missing cloud objects
  ansible.builtin.import_tasks: call_cloud.yml
  vars:
    __oci_function: create_cloud_objects
    __oci_title: Reserve the addresses, and permit the nodes to move them and to reach each other

- name: Show the permissions that an administrator has to grant
  ansible.builtin.import_tasks: administrator.yml
  vars:
    __oci_wanted_model: "{{ oci_model }}"

- name: Store the private IPs, and the model with the cloud's IDs
  ansible.builtin.set_fact:
    oci_private_ips: "{{ __oci_result.vips }}"
    oci_completed_model: "{{ __oci_result.completed_model }}"
  when: inventory_hostname == __oci_present_nodes | first
