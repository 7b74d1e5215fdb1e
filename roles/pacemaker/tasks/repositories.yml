---
- name: Repositories | Note the repositories
  cloudvip.ha.record:
    role: pacemaker
    watched:
      /etc/yum.repos.d: the repositories of Pacemaker's packages stay enabled

# They stay enabled, so that updates come from them too.
- name: Repositories | Enable the repositories of the packages
  ansible.builtin.command:
    argv: "{{ ['dnf', 'config-manager', '--set-enabled'] + __pacemaker_repositories }}"
  changed_when: true
