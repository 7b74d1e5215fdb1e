---
- name: Record | Back up the files that the role will replace, for teardown
  cloudvip.ha.record:
    role: pacemaker
    files:
      - /etc/corosync/corosync.conf
      - /etc/corosync/corosync.conf.dist
      - /etc/corosync/authkey
    # If a user leaves this file, a later cluster on the node would switch to that key.
    trees:
      - /etc/corosync/authkey.new
    contents:
      - /etc/corosync/qdevice/net
      - /var/lib/corosync
      - /var/lib/pacemaker/cib
      - /var/lib/pacemaker/pengine
    units: "{{ __pacemaker_units + ['corosync-qdevice.service', 'pcsd.service'] }}"
    watched:
      /var/lib/pacemaker/outdated: the configuration and the key that the node had before it joined as a new node
  become: true
