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
  # corosync is only reloaded, never restarted. A change of comments alone causes no reload (`needs_reload` in _engines/pacemaker/plan.py).
  notify: "{{ ['Pacemaker | Reload corosync'] if __pacemaker_plan.needs_reload else [] }}"
  # Show no diff of a file that this role has not written, because it may contain a key.
  diff: "{{ ansible_diff_mode and not __pacemaker_plan.has_foreign_conf }}"

- name: Corosync | Report that the reload is postponed
  ansible.builtin.debug:
    msg: corosync keeps its old settings, because a reload would cost the quorum. Run site.yml again when the missing nodes are back.
  when: __pacemaker_plan.postpones_reload
