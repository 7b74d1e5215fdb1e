---
# Apply changes of VIPs, PODs, their networks, services and notifications to existing clusters. This is site.yml, except that it refuses a
# cluster whose nodes, settings or version of cloudvip would change.

- name: Run site.yml, and refuse changes that are not about VIPs
  ansible.builtin.import_playbook: site.yml
  vars:
    site_only_vips: true
