---
# The password is the mark of the role's work, so it goes last.
- name: Pcs_off | Stop and disable pcsd, unless it is the user's
  ansible.builtin.systemd_service:
    name: pcsd.service
    enabled: false
    state: stopped
  when:
    - __pacemaker_state.pcs.daemon
    - __pacemaker_state.services['pcsd'].installed

- name: Pcs_off | Lock the password of the user hacluster
  ansible.builtin.command:
    argv: [chpasswd, --encrypted]
    stdin: "hacluster:!"
    # With `removes`, check mode reports this command as a change instead of skipping it.
    removes: /etc

- name: Pcs_off | Record that only the tokens remain
  cloudvip.ha.record:
    role: pacemaker
    watched: "{{ __pacemaker_pcs_tokens }}"
