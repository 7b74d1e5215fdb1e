---
- name: Old_cluster | Save what the role replaces, for teardown
  ansible.builtin.import_tasks: record.yml

# The other nodes have removed this one from the cluster. While its corosync runs, they form their membership anew every two seconds. And if its CIB
# has seen more changes than theirs, it would replace theirs. The role moves the old files aside, in case somebody needs them.
- name: Old_cluster | Stop the cluster on a node that the others have removed
  ansible.builtin.command:
    argv: [systemctl, stop, pacemaker.service, corosync.service]
  register: __pacemaker_stop
  changed_when: __pacemaker_stop.rc == 0
  # 5: the units do not exist. The others do not know a new node either, if a run broke off before it had its packages.
  failed_when: __pacemaker_stop.rc not in [0, 5]
  become: true

- name: Old_cluster | Move the old configuration and key aside
  ansible.builtin.shell:
    cmd: |
      install --directory --mode=0700 /var/lib/pacemaker/outdated || exit
      for file in /var/lib/pacemaker/cib/* /etc/corosync/corosync.conf /etc/corosync/authkey; do
        test ! -f "$file" || mv -f "$file" /var/lib/pacemaker/outdated/ || exit
      done
    # Lets check mode report the change.
    removes: /etc/corosync/authkey
  become: true
