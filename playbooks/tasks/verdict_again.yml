---
# The action `verdict` pauses and watches the clock. This file includes itself for as long as that names the node.
- name: Ask the nodes again
  ansible.builtin.import_tasks: verdict_round.yml
  vars:
    verdict_began: "{{ verdict_found.began }}"

- name: Continue to wait
  ansible.builtin.include_tasks: verdict_again.yml
  when: inventory_hostname in verdict_found.again
