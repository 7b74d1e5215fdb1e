---
# Install the fence agent for Oracle Cloud in a Pacemaker cluster that cloudvip has not built. docs/existing-pacemaker.md describes its use.

- name: Install the fence agent
  hosts: all
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  tasks:
    - name: Install only the fence agent, without a cluster configuration
      ansible.builtin.import_role:
        name: cloudvip.ha.vip_agent
        tasks_from: fence
