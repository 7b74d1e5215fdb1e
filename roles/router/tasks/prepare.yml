---
- name: Prepare | Work out which packages the node needs
  cloudvip.ha.call:
    function: plan_router_packages
  register: __router_plan

# Check mode has no trial, and shows the packages in converge.yml.
- name: Prepare | Install nftables and conntrackd
  ansible.builtin.import_tasks: install.yml
  when: not ansible_check_mode
