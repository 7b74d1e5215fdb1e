---
- name: Removable | Check
  ansible.builtin.import_tasks: step.yml
  vars:
    __oci_step: removable
    __oci_title: Refuse to delete what something else needs
