---
- name: Remove | Stop Pacemaker, and leave the VIPs where they are
  ansible.builtin.import_tasks: retire.yml

- name: Remove | Delete a configuration that is of this role
  when: __pacemaker_is_own
  block:
    # `retire` only stops a cluster that has VIPs, and a first run may have broken off before.
    - name: Remove | Stop the daemons for good
      ansible.builtin.command:
        argv: [systemctl, disable, --now, pacemaker.service, corosync.service]
      register: __pacemaker_stopped
      changed_when: __pacemaker_stopped.rc == 0
      # 1: the packages are not installed
      failed_when: __pacemaker_stopped.rc not in [0, 1]

    # With an old key or CIB, the node would not join a new cluster.
    - name: Remove | Delete the configuration, the key and the CIB
      ansible.builtin.shell:
        cmd: >-
          rm --recursive --force /etc/corosync/corosync.conf /etc/corosync/authkey
          /etc/corosync/qdevice/net/* /var/lib/pacemaker/cib/* /var/lib/pacemaker/pengine/* /var/lib/corosync/*
        # Lets check mode report the change.
        removes: /etc/corosync/corosync.conf

    - name: Remove | Delete the setting of corosync's service
      cloudvip.ha.files:
        files: []
        absent: [/etc/systemd/system/corosync.service.d/cloudvip.conf]
      notify: Pacemaker | Reload systemd
