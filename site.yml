---
- name: Build or extend every cluster of the inventory; with --tags vips, only change their VIPs
  ansible.builtin.import_playbook: playbooks/{{ 'vips' if 'vips' in ansible_run_tags and 'all' not in ansible_run_tags else 'site' }}.yml
  tags: [vips]
