---
- name: Repositories | Record that the repositories stay enabled after teardown
  cloudvip.ha.record:
    role: pacemaker
    watched:
      /etc/yum.repos.d: the repositories of Pacemaker's packages stay enabled

# Enable the repositories permanently, so that the packages get updates.
- name: Repositories | Enable the repositories of Pacemaker's packages
  ansible.builtin.command:
    argv: "{{ ['dnf', 'config-manager', '--set-enabled'] + __pacemaker_repositories }}"
  changed_when: true
