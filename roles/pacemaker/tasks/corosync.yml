---
- name: Corosync | Write corosync.conf
  ansible.builtin.template:
    src: "{{ __pacemaker_corosync_conf.src }}"
    dest: "{{ __pacemaker_corosync_conf.dest }}"
    owner: root
    group: root
    mode: "0644"
    validate: sh -c 'test ! -x /usr/sbin/corosync || /usr/sbin/corosync -t -c %s'
  register: __pacemaker_written
  changed_when: __pacemaker_written is changed or __pacemaker_plan.missed_reload
  # corosync is never restarted, only reloaded (handlers/main.yml), and not for a changed comment (`work_on` in _engines/pacemaker/plan.py).
  notify: "{{ ['Pacemaker | Reload corosync'] if __pacemaker_plan.needs_reload else [] }}"
  # A file that this role has not written may hold a key.
  diff: "{{ ansible_diff_mode and not __pacemaker_plan.has_foreign_conf }}"
