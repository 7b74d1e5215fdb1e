---
# Install the fence agent for Oracle Cloud in a cluster that another program has built: docs/fencing.md says how to use it there.

- name: Install the fence agent
  hosts: all
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  tasks:
    - name: Install the agent and nothing else
      ansible.builtin.import_role:
        name: cloudvip.ha.vip_agent
        tasks_from: fence
