---
- name: Firewalld | Compare the node with what the role declares
  cloudvip.ha.drift:
    role: firewall
    packages: "{{ __firewall_packages }}"
    files: "{{ __firewall_files }}"
    units: "{{ __firewall_units }}"
  register: __firewall_drift

- name: Firewalld | Install, configure and start it, if the node has drifted
  ansible.builtin.include_tasks: converge.yml
  when: __firewall_drift.found

# Runs each time: an earlier run may have written the files and then failed. Check mode cannot ask a firewalld that it did not start.
- name: Firewalld | Load the policies that are not in force
  cloudvip.ha.firewalld_policies:
    policies:
      cloudvip-peers: "{{ lookup('cloudvip.ha.template', 'cloudvip-peers.xml.j2') }}"
      cloudvip-forward: "{{ lookup('cloudvip.ha.template', 'cloudvip-forward.xml.j2') }}"
    interfaces: "{{ __firewall_plan.interfaces }}"
  when: __firewall_plan.firewalld_runs or not ansible_check_mode
