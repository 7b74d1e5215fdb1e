---
# A node without the key is no member yet. But its package may have started a cluster with the default configuration.
- name: Key | Stop a cluster that the package has started
  ansible.builtin.command:
    argv: [systemctl, stop, pacemaker.service, corosync.service]
  register: __pacemaker_stop
  changed_when: __pacemaker_stop.rc == 0
  # 5: the units do not exist yet
  failed_when: __pacemaker_stop.rc not in [0, 5]
  when: __pacemaker_state.key == ''

# If an old CIB has seen more changes than the cluster's, it would replace the cluster's.
- name: Key | Delete an old CIB of the new node
  ansible.builtin.command:
    argv: [find, /var/lib/pacemaker/cib, -type, f, -delete]
    removes: /var/lib/pacemaker/cib/cib.xml
  changed_when: true
  when:
    - __pacemaker_state.key == ''
    - __pacemaker_plan.members | length > 0

- name: Key | Create the directory of the key
  ansible.builtin.file:
    path: /etc/corosync
    state: directory
    owner: root
    group: root
    mode: "0755"
  when: __pacemaker_state.key == ''

# The key never appears on a command line, and nobody but root can ever read the file.
- name: Key | Create a key if no node has one
  ansible.builtin.shell:
    cmd: set -o pipefail; head --bytes=256 /dev/urandom | install --mode=0400 /dev/stdin /etc/corosync/authkey
    executable: /bin/bash
    creates: /etc/corosync/authkey
  when:
    - inventory_hostname == __pacemaker_first_node
    - __pacemaker_plan.members | length == 0

- name: Key | Read the key
  ansible.builtin.slurp:
    src: /etc/corosync/authkey
  register: __pacemaker_key
  no_log: "{{ pacemaker_secure_logging | bool }}"
  when:
    - inventory_hostname == __pacemaker_plan.key_source
    - not ansible_check_mode

- name: Key | Copy the key to the nodes that lack it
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

# A removal deletes this key, and no other.
- name: Key | Note the key that the role has written
  cloudvip.ha.record:
    role: pacemaker
    written:
      - /etc/corosync/authkey
  when: __pacemaker_state.key == ''
