---
- name: Addresses | Reserve the private IPs
  cloudvip.ha.oci_private_ip:
    cluster: "{{ oci_model.cluster }}"
    private_ips: "{{ oci_model | cloudvip.ha.oci_private_ip_requests('present') }}"
  register: __oci_reserved
  # The plan also has the addresses that `absent` deletes, and only in `before`.
  when: __oci_planned.diff.after | dict2items | reject('in', __oci_planned.diff.before | dict2items) | list | length > 0

- name: Addresses | Complete the model with the private IPs
  ansible.builtin.set_fact:
    oci_private_ips: "{{ __oci_objects }}"
    oci_completed_model: "{{ oci_model | cloudvip.ha.oci_model(private_ips=__oci_objects, predicted=ansible_check_mode) }}"
  vars:
    __oci_objects: "{{ (__oci_planned if __oci_reserved is skipped else __oci_reserved).private_ips }}"
