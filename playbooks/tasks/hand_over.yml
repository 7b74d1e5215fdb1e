---
- name: Hand over what the node serves
  when: not ansible_check_mode
  vars:
    update_ready: "{{ update_order[: update_order.index(inventory_hostname)] }}"
    # The cluster might choose a node whose turn is still to come, and the group would have to move again.
    update_steered: "{{ update_held if update_engine == 'pacemaker' and 0 < update_ready | length < update_others | length else [] }}"
  block:
    - name: Move its groups to a node that is up to date
      ansible.builtin.command:
        argv: [crm_resource, --resource, "cloudvip-{{ update_group }}", --move, --lifetime=PT10M, --node, "{{ update_ready | first }}"]
      changed_when: true
      loop: "{{ update_steered }}"
      loop_control:
        loop_var: update_group

    - name: Take the node out of service
      ansible.builtin.command:
        argv: "{{ update_leave }}"
      changed_when: true

    - name: Wait until other nodes serve all groups
      ansible.builtin.include_tasks: served.yml
  rescue:
    - name: Put it back into service
      ansible.builtin.command:
        argv: "{{ update_return }}"
      changed_when: true

    - name: Say that the node may serve again
      ansible.builtin.fail:
        msg: >-
          {{ ansible_failed_result.msg | default('The node could not be taken out of service') }}. {{ inventory_hostname }} may serve again, and was
          not changed. playbooks/status.yml shows where the VIPs are now.
  always:
    - name: Let the cluster place the groups again
      ansible.builtin.command:
        argv: [crm_resource, --resource, "cloudvip-{{ update_group }}", --clear]
      changed_when: true
      loop: "{{ update_steered }}"
      loop_control:
        loop_var: update_group
