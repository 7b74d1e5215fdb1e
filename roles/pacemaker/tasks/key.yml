---
- name: Key | Give the key to the nodes that lack it
  ansible.builtin.include_tasks: join.yml
  when: __pacemaker_needs_key
