---
- name: Move a group
  run_once: true
  become: true
  block:
    - name: Have the cluster move it, and wait until it has arrived
      ansible.builtin.command:
        argv: "{{ move_command.argv }}"
      register: move_done
      changed_when: true
      delegate_to: "{{ move_command.node }}"
      loop: "{{ move_one.commands }}"
      loop_control:
        loop_var: move_command
        label: "{{ move_command.node }}"
  rescue:
    # With keepalived, the holder does not learn why.
    - name: Read the last failed claim on the target
      ansible.builtin.shell:
        cmd: journalctl --identifier=cloudvip --since=-5min --output=cat | grep 'operation=claim .*outcome=failed' | tail --lines=1 # noqa: risky-shell-pipe
      register: move_journal
      changed_when: false
      ignore_unreachable: true
      delegate_to: "{{ move_one.target }}"

    - name: Say why the group has not moved
      ansible.builtin.fail:
        msg: "{{ (move_done.results | map(attribute='stderr', default='') | list + [move_journal.stdout | default('')]) | select | join('\n') }}"
