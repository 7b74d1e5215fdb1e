---
- name: Pcs | Record the state of pcsd and its tokens for teardown
  cloudvip.ha.record:
    role: pacemaker
    units: [pcsd.service]
    watched: "{{ __pacemaker_pcs_tokens }}"

# `chpasswd` gets only a hash. The password never appears on a command line, because `printf` is a shell builtin.
# The salt marks the password as the role's: see module_utils/_record/pcs.py.
- name: Pcs | Set the password of the user hacluster
  ansible.builtin.shell:
    cmd: |
      set -o pipefail
      IFS= read -r password
      present=$(getent shadow hacluster | cut --delimiter=: --fields=2)
      case $present in '$6${{ 'cloudvip' if __pacemaker_state.pcs.password else '' }}'*)
        salt=${present#'$6$'}
        salt=${salt%%'$'*}
        test "$(printf '%s\n' "$password" | openssl passwd -6 -salt "$salt" -stdin)" != "$present" || exit 0
      esac
      echo changed
      {{ 'exit 0' if ansible_check_mode else '' }}
      salt=cloudvip$(openssl rand -base64 6 | tr + .) || exit
      printf 'hacluster:%s\n' "$(printf '%s\n' "$password" | openssl passwd -6 -salt "$salt" -stdin)" | chpasswd --encrypted
    executable: /bin/bash
    stdin: "{{ __pacemaker_pcs_password }}"
  register: __pacemaker_password
  changed_when: "'changed' in __pacemaker_password.stdout"
  check_mode: false
  no_log: "{{ pacemaker_secure_logging | bool }}"

- name: Pcs | Start pcsd
  ansible.builtin.systemd_service:
    name: pcsd.service
    enabled: true
    state: started
  when: not (ansible_check_mode and __pacemaker_installed | default({}) is changed)

- name: Pcs | Check whether pcs is already authenticated to the other nodes
  ansible.builtin.command:
    argv: [pcs, status, pcsd]
  register: __pacemaker_pcsd_status
  changed_when: false
  failed_when: false
  check_mode: false

# Only the first node authenticates, because pcs distributes the tokens to the other nodes.
- name: Pcs | Authenticate pcs to all nodes with pcs host auth
  ansible.builtin.command:
    argv: "{{ ['pcs', 'host', 'auth', '-u', 'hacluster'] + __pacemaker_plan.pcs_hosts }}"
    stdin: "{{ __pacemaker_pcs_password }}"
    # With `removes`, check mode reports this command as a change instead of skipping it.
    removes: /etc
  register: __pacemaker_pcs_auth
  changed_when: true
  # `no_log` would hide the error, so the next task reports it, without the password.
  failed_when: false
  no_log: "{{ pacemaker_secure_logging | bool }}"
  when:
    - inventory_hostname == __pacemaker_first_node
    - __pacemaker_present_nodes | map('extract', hostvars) | map(attribute='__pacemaker_pcsd_status.rc', default=1) | select | length > 0

- name: Pcs | Fail if pcs host auth has failed
  ansible.builtin.assert:
    that: __pacemaker_pcs_auth.rc | default(0) == 0
    fail_msg: >-
      {{ __pacemaker_pcs_auth.stderr }}: expected pcs on {{ inventory_hostname }} to reach TCP port 2224 of every node. The VIPs are served all the
      same. Open the port between the nodes, also in the cloud's security groups, and run the playbook again.
    quiet: true
  when: __pacemaker_pcs_auth is not skipped
