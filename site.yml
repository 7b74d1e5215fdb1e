---
- name: Build or extend every cluster of the inventory; with --tags vips, only change their VIPs
  # ansible-lint does not define ansible_run_tags, and needs the default to find the playbook.
  ansible.builtin.import_playbook: playbooks/{{ 'vips' if 'vips' in ansible_run_tags | default([]) and 'all' not in ansible_run_tags else 'site' }}.yml
  tags: [vips]
