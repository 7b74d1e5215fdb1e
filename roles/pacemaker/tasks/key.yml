---
# A node without the authkey is not a member yet, but the package may have started a cluster with the default configuration.
- name: Key | Stop a cluster that the package has started
  ansible.builtin.command:
    argv: [systemctl, stop, pacemaker.service, corosync.service]
  register: __pacemaker_stop
  changed_when: __pacemaker_stop.rc == 0
  # Exit status 5: the units do not exist yet.
  failed_when: __pacemaker_stop.rc not in [0, 5]
  when: __pacemaker_state.key == ''

# An old CIB with a higher epoch would overwrite the cluster's CIB when the node joins.
- name: Key | Delete an old CIB of the new node
  ansible.builtin.command:
    argv: [find, /var/lib/pacemaker/cib, -type, f, -delete]
    removes: /var/lib/pacemaker/cib/cib.xml
  changed_when: true
  when:
    - __pacemaker_state.key == ''
    - __pacemaker_plan.members | length > 0

- name: Key | Create the directory of the corosync authkey
  ansible.builtin.file:
    path: /etc/corosync
    state: directory
    owner: root
    group: root
    mode: "0755"
  when: __pacemaker_state.key == ''

# The key never appears on a command line, and the file is readable only by root from the moment it is created.
- name: Key | Create the corosync authkey if no node has one
  ansible.builtin.shell:
    cmd: set -o pipefail; head --bytes=256 /dev/urandom | install --mode=0400 /dev/stdin /etc/corosync/authkey
    executable: /bin/bash
    creates: /etc/corosync/authkey
  when:
    - inventory_hostname == __pacemaker_first_node
    - __pacemaker_plan.members | length == 0

- name: Key | Read the corosync authkey from a node that has it
  ansible.builtin.slurp:
    src: /etc/corosync/authkey
  register: __pacemaker_key
  no_log: "{{ pacemaker_secure_logging | bool }}"
  when:
    - inventory_hostname == __pacemaker_plan.key_source
    - not ansible_check_mode

- name: Key | Copy the corosync authkey to the nodes that lack it
  ansible.builtin.shell:
    cmd: set -o pipefail; base64 --decode | install --mode=0400 /dev/stdin /etc/corosync/authkey
    executable: /bin/bash
    stdin: "{{ hostvars[__pacemaker_plan.key_source].__pacemaker_key.content }}"
  changed_when: true
  no_log: "{{ pacemaker_secure_logging | bool }}"
  when:
    - not ansible_check_mode
    - __pacemaker_state.key == ''
    - inventory_hostname != __pacemaker_plan.key_source

# Teardown deletes the authkey only if this role has written it.
- name: Key | Record that the role has written the authkey
  cloudvip.ha.record:
    role: pacemaker
    written:
      - /etc/corosync/authkey
  when: __pacemaker_state.key == ''
