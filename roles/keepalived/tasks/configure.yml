---
# The file contains no secret, so it is world-readable. `validate` ignores SIGTERM, which keepalived 2.2.7 sends to itself when it tests a
# configuration with check scripts.
- name: Configure | Write keepalived.conf
  ansible.builtin.template:
    src: "{{ __keepalived_conf.src }}"
    dest: "{{ __keepalived_conf.dest }}"
    owner: root
    group: root
    mode: "0644"
    validate: sh -c 'trap "" TERM; exec /usr/sbin/keepalived --config-test --use-file=%s'
  register: __keepalived_written
  changed_when: __keepalived_written is changed or __keepalived_conf.dest in __keepalived_plan.drift.unloaded
  notify: Keepalived | Reload keepalived
  # Show no diff of a file that this role has not written, because it may contain a password.
  diff: "{{ ansible_diff_mode and not __keepalived_owner.is_foreign | default(false) }}"
