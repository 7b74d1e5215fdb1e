---
- name: Ask what the node serves now
  ansible.builtin.command:
    argv: [/usr/sbin/cloudvip, status, --json]
  register: update_status
  changed_when: false
  check_mode: false

- name: Ask which daemons of the engine run
  cloudvip.ha.node_info:
    units: "{{ update_daemons[update_engine] }}"
  register: update_units

- name: Hand over what the node serves
  ansible.builtin.import_tasks: hand_over.yml

- name: Update the node, and put it back into service
  block:
    # The scripts of packages start enabled services, and so would a reboot, before anybody knows whether the node still works.
    - name: Keep the engine from starting
      ansible.builtin.command:
        argv: "{{ ['systemctl', 'disable'] + update_enabled }}"
      changed_when: true
      when: update_enabled | length > 0

    # A member whose packages change may stall and be fenced, and a daemon that runs on keeps its old libraries.
    - name: Stop the engine
      ansible.builtin.command:
        argv: "{{ ['systemctl', 'stop'] + update_running }}"
      changed_when: true

    - name: Update the packages
      ansible.builtin.include_tasks: packages.yml

    - name: Look for a reason to reboot
      ansible.builtin.import_tasks: reboot_reason.yml

    - name: Reboot
      ansible.builtin.reboot:
        # The second one is for containers, which have the boot id of their machine.
        boot_time_command: cat /proc/sys/kernel/random/boot_id; cut -d' ' -f22 /proc/1/stat
      when: update_reboot.stdout | default('') | length > 0

    - name: Put the node back into service
      when: not ansible_check_mode
      block:
        - name: Prove that a takeover would work
          ansible.builtin.command:
            argv: [/usr/sbin/cloudvip, doctor, --json, --wait, "60"]
          register: update_doctor
          changed_when: false
          failed_when: >-
            update_doctor.stdout | default('[]', true) | from_json | selectattr('level', 'eq', 'failure')
            | rejectattr('subject', 'eq', 'cluster') | length > 0

        - name: Let the engine start at boot again
          ansible.builtin.command:
            argv: "{{ ['systemctl', 'enable'] + update_enabled }}"
          changed_when: true
          when: update_enabled | length > 0

        - name: Start the engine
          ansible.builtin.command:
            argv: "{{ ['systemctl', 'start'] + update_running }}"
          changed_when: true

        - name: Let the node serve again
          ansible.builtin.command:
            argv: "{{ update_return }}"
          register: update_returned
          changed_when: true
          # The cluster may still be starting.
          until: update_returned.rc == 0
          retries: 30
          delay: 2

        # The next node may only stop its engine when this one and the quorum device have their votes again.
        - name: Wait until the cluster would choose it
          ansible.builtin.command:
            argv: [/usr/sbin/cloudvip, status, --json]
          register: update_back
          changed_when: false
          until:
            - (update_back.stdout | default('{}', true) | from_json).would_take_over | default(false, true)
            - update_engine != 'pacemaker' or (update_back.stdout | from_json).quorum_problem | default('') | length == 0
          retries: 30
          delay: 2
  rescue:
    - name: Say that the node stays out of service
      ansible.builtin.fail:
        msg: >-
          {{ update_cause | default('No takeover to ' ~ inventory_hostname ~ ' would work', true) | trim('.') }}. {{ update_advice }}
      vars:
        update_cause: "{{ ansible_failed_result.stderr | default('') or ansible_failed_result.msg | default('') }}"
        update_advice: >-
          {{ 'Nothing was touched.' if ansible_check_mode else inventory_hostname ~ ' is out of service, and the other nodes of cluster '
             ~ cloudvip_cluster ~ ' were left as they are. Run cloudvip doctor there. When it finds nothing but the cluster, run '
             ~ ('systemctl enable --now ' ~ update_enabled | join(' ') ~ '; ' if update_enabled else '')
             ~ update_return | join(' ') ~ ', and then this playbook again.' }}
