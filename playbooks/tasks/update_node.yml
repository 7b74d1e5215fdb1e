---
- name: Hand over the node's VIP groups and services to other nodes
  ansible.builtin.import_tasks: hand_over.yml
  vars:
    handover_order: "{{ update_planned.order }}"
    handover_reason: "{{ update_planned.reason }}"

- name: Update the node, and return it to service
  block:
    # Disable the engine, or package scripts or a reboot would start it before the updated node has been checked. Stop it, because a cluster member
    # may stall during the update and be fenced, and a running daemon would keep its old libraries.
    - name: Disable and stop the engine
      ansible.builtin.command:
        argv: "{{ update_command }}"
      changed_when: true
      loop: "{{ handover_planned.stop }}"
      loop_control:
        loop_var: update_command

    - name: Update the packages
      ansible.builtin.include_tasks: packages.yml

    - name: Check whether the node needs a reboot
      ansible.builtin.import_tasks: reboot_reason.yml

    - name: Reboot the node if required
      ansible.builtin.reboot:
        # The start time of process 1 detects the reboot of a container, which shares the boot ID of its host.
        boot_time_command: cat /proc/sys/kernel/random/boot_id; cut -d' ' -f22 /proc/1/stat
      when: update_reboot.stdout | default('') | length > 0

    - name: Stop if the run has lost the cluster's lock
      ansible.builtin.import_tasks: lock.yml
      vars:
        lock_state: renewed

    - name: Return the node to service
      when: not ansible_check_mode
      block:
        - name: End the node's maintenance, if it passes the takeover checks
          ansible.builtin.command:
            argv: "{{ handover_planned.resume }}"
          changed_when: true

        # The next node may stop its engine only when this node and the quorum device have their votes again.
        - name: Wait until the node is ready for a takeover
          cloudvip.ha.cluster_status:
            step: read
            wait: 120
            quorum: true
          register: update_back

        - name: Fail if the node is not ready for a takeover
          ansible.builtin.fail:
            msg: "No takeover to {{ inventory_hostname }} would work: {{ update_back.obstacle }}"
          when: update_back.obstacle | length > 0
  rescue:
    - name: Fail, and report that the node stays out of service
      ansible.builtin.fail:
        msg: >-
          {{ update_cause | default('No takeover to ' ~ inventory_hostname ~ ' would work', true) | trim('.') }}.
          {{ 'Nothing was touched.' if ansible_check_mode else update_advice }}
      vars:
        update_failed: "{{ ansible_failed_result.results | default([]) | select('failed') | first | default(ansible_failed_result) }}"
        update_cause: "{{ update_failed.stderr | default('') or update_failed.msg | default('') }}"
        update_advice: >-
          {{ inventory_hostname }} is out of service, and the other nodes of cluster {{ cloudvip_cluster }} were left as they are.
          Remove the cause. Then run this playbook again, or return the node to service: cloudvip maintenance off
