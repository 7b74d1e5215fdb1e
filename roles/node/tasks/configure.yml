---
- name: Configure | Record that ocid needs a restart, in case this run is interrupted
  cloudvip.ha.record:
    role: node
    pending_files: ["{{ __node_ocid_file }}"]
  when: __node_ocid_file in __node_plan.drift.paths

- name: Configure | Exclude the engines from automatic updates, keep ocid from configuring VIPs, and set the time server
  cloudvip.ha.templates:
    record: node
    files: "{{ __node_files }}"

- name: Configure | Restart Oracle's ocid daemon if its configuration has changed
  ansible.builtin.include_tasks: ocid.yml
  when: __node_ocid_file in __node_plan.drift.pending_files
