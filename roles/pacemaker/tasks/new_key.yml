---
# corosync reads its key at each reload, and all members switch together. A member with another file would be cut off, so no node goes on before all have
# completed a step.
- name: New_key | Read the new corosync authkey
  ansible.builtin.slurp:
    src: /etc/corosync/authkey.new
  register: __pacemaker_new_key
  no_log: "{{ pacemaker_secure_logging | bool }}"
  when:
    - inventory_hostname == __pacemaker_plan.new_key.source
    - not ansible_check_mode

- name: New_key | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes is not subset(ansible_play_hosts)

- name: New_key | Copy the new authkey to all members
  ansible.builtin.shell:
    cmd: set -o pipefail; base64 --decode | install --mode=0400 /dev/stdin authkey.part && sync authkey.part && mv authkey.part authkey.new
    chdir: /etc/corosync
    executable: /bin/bash
    stdin: "{{ hostvars[__pacemaker_plan.new_key.source].__pacemaker_new_key.content }}"
  changed_when: true
  no_log: "{{ pacemaker_secure_logging | bool }}"
  when:
    - not ansible_check_mode
    - inventory_hostname in __pacemaker_plan.members

# A member that cannot reload keeps the old key, and only its own journal says so.
- name: New_key | Check that the running members can read their corosync.conf
  ansible.builtin.command:
    argv: [corosync, -t]
  changed_when: false
  when: __pacemaker_plan.is_running_member

- name: New_key | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes is not subset(ansible_play_hosts)

- name: New_key | Replace the authkey
  ansible.builtin.shell:
    cmd: install --mode=0400 authkey.new authkey.part && sync authkey.part && mv authkey.part authkey
    chdir: /etc/corosync
    # With `removes`, check mode reports this command as a change instead of skipping it.
    removes: /etc/corosync/authkey
  when: inventory_hostname in __pacemaker_plan.members

- name: New_key | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes is not subset(ansible_play_hosts)

- name: New_key | Make all members switch to the new authkey
  ansible.builtin.command:
    argv: [corosync-cfgtool, -R]
  changed_when: true
  when: inventory_hostname in __pacemaker_plan.new_key.reloading

- name: New_key | Record that the role has written the authkey
  cloudvip.ha.record:
    role: pacemaker
    written:
      - /etc/corosync/authkey
  when: inventory_hostname in __pacemaker_plan.members

- name: New_key | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __pacemaker_present_nodes is not subset(ansible_play_hosts)

- name: New_key | Delete authkey.new, unless an absent node still needs the key
  ansible.builtin.file:
    path: /etc/corosync/authkey.new
    state: absent
  when: __pacemaker_plan.new_key.is_final
