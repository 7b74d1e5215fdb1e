---
- name: Begin with bare nodes and an empty cloud
  ansible.builtin.import_playbook: ../shared/reset.yml

- name: Have the cluster of one node that Debian's packages start
  hosts: cloudvip
  gather_facts: true
  gather_subset: ["!all", "!min", pkg_mgr]
  become: true
  tasks:
    - name: Install Pacemaker
      ansible.builtin.apt:
        name: [pacemaker, pacemaker-cli-utils]
        update_cache: true
        # The recommended packages are all the fence agents, which take minutes to install.
        install_recommends: false
      when: ansible_facts.pkg_mgr == 'apt'

    - name: Wait until it has a member
      ansible.builtin.command:
        argv: [cibadmin, --query, --xpath, "//node[@uname='node1']"]
      register: default_cluster
      changed_when: false
      until: default_cluster is success
      retries: 30
      delay: 2
      when: ansible_facts.pkg_mgr == 'apt'
