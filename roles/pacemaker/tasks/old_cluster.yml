---
- name: Old_cluster | Back up the files that the role will replace, for teardown
  ansible.builtin.import_tasks: record.yml

# The other nodes have removed this node from the cluster. While its corosync runs, they re-form their membership every two seconds, and its CIB would
# overwrite theirs if it has a higher epoch. The old files are moved aside instead of deleted, in case an operator needs them.
- name: Old_cluster | Stop the cluster on a node that the others have removed
  ansible.builtin.command:
    argv: [systemctl, stop, pacemaker.service, corosync.service]
  register: __pacemaker_stop
  changed_when: __pacemaker_stop.rc == 0
  # Exit status 5: the units do not exist. A new node also looks removed if a run was interrupted before installing its packages.
  failed_when: __pacemaker_stop.rc not in [0, 5]
  become: true

- name: Old_cluster | Move the old configuration and key aside
  ansible.builtin.shell:
    cmd: |
      install --directory --mode=0700 /var/lib/pacemaker/outdated || exit
      for file in /var/lib/pacemaker/cib/* /etc/corosync/corosync.conf /etc/corosync/authkey.new /etc/corosync/authkey; do
        test ! -f "$file" || mv -f "$file" /var/lib/pacemaker/outdated/ || exit
      done
    # With `removes`, check mode reports this command as a change instead of skipping it.
    removes: /etc/corosync/authkey
  become: true
