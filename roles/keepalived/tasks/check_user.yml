---
- name: Check_user | Record the user that runs the health checks, for teardown
  cloudvip.ha.record:
    role: keepalived
    users: ["{{ __keepalived_user }}"]
  register: __keepalived_recorded

# The health checks run unprivileged. This user owns no file, because only root may be able to change the scripts that keepalived runs.
- name: Check_user | Create the user that runs the health checks
  ansible.builtin.user:
    name: "{{ __keepalived_user }}"
    comment: Runs the checks of keepalived
    system: true
    create_home: false
    home: /nonexistent
    shell: /usr/sbin/nologin
  when: __keepalived_recorded.missing_users | length > 0
