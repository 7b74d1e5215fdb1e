---
- name: Install the resource agents that the services need
  ansible.builtin.include_tasks: agents.yml
  when: __pacemaker_plan.lacks_agents | default(false)

- name: Write the VIP groups to the CIB
  ansible.builtin.import_tasks: resources.yml
