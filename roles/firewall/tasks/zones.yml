---
- name: Zones | Read the zones
  ansible.builtin.import_tasks: plan.yml

- name: Zones | Write the policies with the zones
  cloudvip.ha.templates:
    record: firewall
    files: "{{ __firewall_files }}"
