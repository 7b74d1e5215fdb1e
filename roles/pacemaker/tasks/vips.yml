---
- name: Install the agents that services need
  ansible.builtin.include_tasks: agents.yml
  when: __pacemaker_plan.lacks_agents | default(false)

- name: Give the cluster its VIP groups
  ansible.builtin.import_tasks: resources.yml
