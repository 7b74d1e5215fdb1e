---
# An engine needs all the roles that come before it, so this runs the whole of site.yml.
- name: Build the cluster
  ansible.builtin.import_playbook: cloudvip.ha.site
