---
- name: Repositories | Ask which repositories are enabled
  ansible.builtin.command:
    argv: [dnf, --quiet, repolist, --enabled]
  register: __pacemaker_enabled
  changed_when: false
  check_mode: false

- name: Repositories | Enable the others
  when: __pacemaker_disabled | length > 0
  vars:
    __pacemaker_disabled: "{{ __pacemaker_repositories | difference(__pacemaker_enabled.stdout_lines | map('split') | map('first')) }}"
  block:
    - name: Repositories | Note the repositories
      cloudvip.ha.record:
        role: pacemaker
        watched:
          /etc/yum.repos.d: the repositories of Pacemaker's packages stay enabled

    # They stay enabled, so that updates come from them too.
    - name: Repositories | Enable the repositories of the packages
      ansible.builtin.command:
        argv: "{{ ['dnf', 'config-manager', '--set-enabled'] + __pacemaker_disabled }}"
      changed_when: true
