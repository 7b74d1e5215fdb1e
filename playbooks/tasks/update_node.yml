---
- name: Hand over what the node serves
  ansible.builtin.import_tasks: hand_over.yml
  vars:
    handover_order: "{{ update_planned.order }}"
    handover_reason: "{{ update_planned.reason }}"

- name: Update the node, and put it back into service
  block:
    # The scripts of packages start enabled services, and so would a reboot, before anybody knows whether the node still works.
    # A member whose packages change may stall and be fenced, and a daemon that runs on keeps its old libraries.
    - name: Disable and stop the engine
      ansible.builtin.command:
        argv: "{{ update_command }}"
      changed_when: true
      loop: "{{ handover_planned.stop }}"
      loop_control:
        loop_var: update_command

    - name: Update the packages
      ansible.builtin.include_tasks: packages.yml

    - name: Look for a reason to reboot
      ansible.builtin.import_tasks: reboot_reason.yml

    - name: Reboot
      ansible.builtin.reboot:
        # The second one is for containers, which have the boot id of their machine.
        boot_time_command: cat /proc/sys/kernel/random/boot_id; cut -d' ' -f22 /proc/1/stat
      when: update_reboot.stdout | default('') | length > 0

    - name: Stop if the run has lost the cluster's lock
      ansible.builtin.import_tasks: lock.yml
      vars:
        lock_state: renewed

    - name: Put the node back into service
      when: not ansible_check_mode
      block:
        - name: Prove and start a node with an older program
          ansible.builtin.include_tasks: return_by_steps.yml
          when: handover_planned.by_steps

        - name: Prove that a takeover would work, and let the node serve again
          ansible.builtin.command:
            argv: "{{ handover_planned.resume }}"
          changed_when: true

        # The next node may only stop its engine when this one and the quorum device have their votes again.
        - name: Wait until the cluster would choose it
          cloudvip.ha.call:
            function: read_node_status
            wait: 120
            quorum: true
          register: update_back

        - name: Fail if it would not
          ansible.builtin.fail:
            msg: "No takeover to {{ inventory_hostname }} would work: {{ update_back.obstacle }}"
          when: update_back.obstacle | length > 0
  rescue:
    - name: Say that the node stays out of service
      ansible.builtin.fail:
        msg: >-
          {{ update_cause | default('No takeover to ' ~ inventory_hostname ~ ' would work', true) | trim('.') }}.
          {{ 'Nothing was touched.' if ansible_check_mode else update_advice }}
      vars:
        update_failed: "{{ ansible_failed_result.results | default([]) | select('failed') | first | default(ansible_failed_result) }}"
        update_cause: >-
          {{ inventory_hostname ~ ' has not joined its cluster' if update_joined | default({}) is failed else
          update_failed.stderr | default('') or update_failed.msg | default('') }}
        update_advice: >-
          {{ inventory_hostname }} is out of service, and the other nodes of cluster {{ cloudvip_cluster }} were left as they are.
          {{ handover_planned.by_hand }}
