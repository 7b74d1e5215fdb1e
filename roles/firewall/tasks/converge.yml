---
- name: Converge | Install, configure and start firewalld
  ansible.builtin.include_tasks: firewalld.yml
  when: __firewall_has_firewalld

- name: Converge | Keep the cluster's ports open while ufw loads its rules
  ansible.builtin.include_tasks: ufw.yml
  when: __firewall_has_ufw

- name: Converge | Store the list of open peers, ports and interfaces on the node
  cloudvip.ha.templates:
    record: firewall
    files: ["{{ __firewall_opening_file }}"]

- name: Converge | Record that this version of the role has run
  cloudvip.ha.record:
    role: firewall
    converged: "{{ __firewall_plan.drift.version }}"
    declared: "{{ __firewall_plan.drift.declared }}"
