---
- name: Read the state of the cluster, and refuse changes that would harm it
  ansible.builtin.import_tasks: plan.yml

# If one node has drifted, all nodes converge: a new node needs the members' authkey, and the members need it in their node list.
- name: Write corosync.conf, install the packages and start the cluster, if any node has drifted
  ansible.builtin.include_tasks: converge.yml
  when: __pacemaker_present_nodes | map('extract', hostvars, ['__pacemaker_plan', 'drift', 'found']) is any

- name: Configure Pacemaker and its VIP groups
  ansible.builtin.import_tasks: resources.yml

- name: Enable the repositories of Pacemaker's packages, for updates
  ansible.builtin.include_tasks: repositories.yml
  when: __pacemaker_repositories | length > 0

- name: Authenticate pcs between the nodes
  ansible.builtin.include_tasks: pcs.yml
  when: __pacemaker_pcs_password | length > 0

- name: Close the access to pcsd that an earlier run has opened
  ansible.builtin.include_tasks: pcs_off.yml
  when: __pacemaker_pcs_password | length == 0 and __pacemaker_state.pcs.password
