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

    # With keepalived, a third node takes over from a target that cannot claim the group.
    - name: Fail if another node has got it
      ansible.builtin.fail:
      when: move_one.target not in (move_done.results | last).stdout.split()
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
        msg: "{{ [move_last.stdout | default(''), move_last.stderr | default(move_last.msg), move_journal.stdout | default('')] | select | join('\n') }}"
      vars:
        move_last: "{{ move_done.results | select('failed') | first | default(move_done.results | last) }}"
