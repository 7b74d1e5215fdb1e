---
- name: Configure | Note that ocid has to be restarted, in case the run breaks off
  cloudvip.ha.record:
    role: node
    writing: ["{{ __node_ocid_file }}"]
  when: __node_ocid_file in __node_plan.drift.paths

- name: Configure | Keep automatic updates from the engines and ocid from the VIPs, and name a time server
  cloudvip.ha.templates:
    record: node
    files: "{{ __node_files }}"

- name: Configure | Let ocid read its configuration
  ansible.builtin.include_tasks: ocid.yml
  when: __node_ocid_file in __node_plan.drift.writing
