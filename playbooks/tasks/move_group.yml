---
- name: Move one VIP group
  run_once: true
  become: true
  block:
    # keepalived cannot be given a target, so the other backups enter the FAULT state. Each leaves that state again by itself.
    - name: Exclude all backups except the target from keepalived's election
      ansible.builtin.command:
        argv: [/usr/sbin/cloudvip, move, "{{ move_step.group }}", --stand-aside]
      changed_when: false
      delegate_to: "{{ move_node }}"
      loop: "{{ move_step.aside }}"
      loop_control:
        loop_var: move_node

    - name: Run cloudvip move on the group's holder
      ansible.builtin.command:
        argv: "{{ move_step.argv }}"
      register: move_done
      changed_when: move_done.rc != 4
      # Also check the new holder: with keepalived, a third node takes over if the target cannot claim the group.
      failed_when: move_done.rc != 0 or move_step.target not in move_done.stdout.split()
      delegate_to: "{{ move_step.holder }}"
  rescue:
    # With keepalived, only the target's journal has the reason for a failed claim; the holder's output does not.
    - name: Read the last failed claim on the target
      ansible.builtin.shell:
        cmd: journalctl --identifier=cloudvip --since=-5min --output=cat | grep 'operation=claim .*outcome=failed' | tail --lines=1 # noqa: risky-shell-pipe
      register: move_journal
      changed_when: false
      ignore_unreachable: true
      delegate_to: "{{ move_step.target }}"

    - name: Fail with the reason why the group has not moved
      ansible.builtin.fail:
        msg: "{{ [move_failed.stdout | default(''), move_failed.stderr | default(''), move_journal.stdout | default('')] | select | join('\n') }}"
      vars:
        move_failed: "{{ ansible_failed_result.results | default([]) | select('failed') | first | default(ansible_failed_result) }}"
