---
# A node sees neither route tables, public addresses and security groups, nor what a standby lacks.
- name: Skip clusters in a plain network
  ansible.builtin.meta: end_host
  when: not __cloudvip_cloud.role

- name: Examine the cloud
  block:
    - name: Build the model of what runs
      ansible.builtin.import_role:
        name: cloudvip.ha.node
        tasks_from: running
        rolespec_validate: false

    - name: Compare it with the cloud
      ansible.builtin.include_role:
        name: cloudvip.ha.{{ __cloudvip_cloud.role }}
        tasks_from: examine
        rolespec_validate: false
      vars:
        cloudvip_model: "{{ node_running.model }}"
      when: node_running.model is defined

    - name: Keep the result for the verdict
      ansible.builtin.set_fact:
        verdict_cloud: >-
          {{ lookup('ansible.builtin.vars', __cloudvip_cloud.role ~ '_examined',
                    default={'unexamined': node_running.problem | default('The run lacks the first node.')}) }}
  rescue:
    # Such as a secret in a vault without its password. The nodes can be asked all the same.
    - name: Keep the reason for the verdict
      ansible.builtin.set_fact:
        verdict_cloud: {unexamined: The inventory cannot be read; see the error above.}
