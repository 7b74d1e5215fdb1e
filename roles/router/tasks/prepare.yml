---
- name: Prepare | Determine which router packages the node needs
  cloudvip.ha.role_plan:
    role: router
    model: "{{ router_model }}"
    drift: false
  register: __router_plan

# The packages are installed early for the agent's trial. Check mode skips the trial, and reports the packages in converge.yml.
- name: Prepare | Install nftables and conntrackd
  ansible.builtin.import_tasks: install.yml
  when: not ansible_check_mode
