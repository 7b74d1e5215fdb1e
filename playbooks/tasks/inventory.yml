---
# Ansible only warns of an inventory that it cannot read. If no host would play, `cluster_hosts` selects localhost for this task.
- name: Refuse an inventory in which no cluster can be found
  ansible.builtin.fail:
    msg: "{{ (['The inventory cannot be used; nothing was touched.'] + inventory_found) | join('\n- ') }}"
  vars:
    inventory_found: "{{ ansible_inventory_sources | cloudvip.ha.inventory_problems(groups, hostvars) }}"
  when: inventory_found | length > 0
  register: inventory_checked
  run_once: true
  become: false
