---
# Check the cloud from the controller: nodes cannot see route tables, public addresses, security rules, or a standby's missing permissions.
- name: Skip clusters that use no cloud API
  ansible.builtin.meta: end_host
  when: not __cloudvip_cloud.role

- name: Examine the cloud
  block:
    - name: Build the model of the deployed configuration
      ansible.builtin.import_role:
        name: cloudvip.ha.node
        tasks_from: running
        rolespec_validate: false

    - name: Compare the deployed model with the cloud's resources
      ansible.builtin.include_role:
        name: cloudvip.ha.{{ __cloudvip_cloud.role }}
        tasks_from: examine
        rolespec_validate: false
      vars:
        cloudvip_model: "{{ node_running.model }}"
      when: node_running.model is defined

    - name: Store the cloud's problems for the status report
      ansible.builtin.set_fact:
        __verdict_cloud: >-
          {{ lookup('ansible.builtin.vars', __cloudvip_cloud.role ~ '_examined',
                    default={'unexamined': node_running.problem | default('The first node of the cluster is not in this run.')}) }}
  rescue:
    # The inventory may be unreadable, for example without the vault password. The nodes' status can still be reported.
    - name: Store why the cloud was not examined, for the status report
      ansible.builtin.set_fact:
        __verdict_cloud: {unexamined: The inventory cannot be read; see the error above.}
