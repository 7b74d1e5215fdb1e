---
- name: Work out the rules
  ansible.builtin.import_tasks: plan.yml

- name: Add rules to iptables, nftables or ufw, or find out which firewall the node uses
  ansible.builtin.include_tasks: packet_filter.yml
  when: firewall_provider not in ['firewalld', 'none']

- name: Compare the node with what the role declares
  cloudvip.ha.drift:
    role: firewall
    packages: "{{ __firewall_packages }}"
    files: "{{ __firewall_files + __firewall_ufw_files }}"
    units: "{{ __firewall_units + __firewall_ufw_units }}"
  register: __firewall_drift

- name: Install, configure and start what the firewall needs, if the node has drifted
  ansible.builtin.include_tasks: converge.yml
  when: __firewall_drift.found

# Runs each time: an earlier run may have written the files and then failed. Check mode cannot ask a firewalld that it did not start.
- name: Load the policies of firewalld that are not in force
  cloudvip.ha.firewalld_policies:
    policies:
      cloudvip-peers: "{{ lookup('cloudvip.ha.template', 'cloudvip-peers.xml.j2') }}"
      cloudvip-forward: "{{ lookup('cloudvip.ha.template', 'cloudvip-forward.xml.j2') }}"
    interfaces: "{{ __firewall_plan.interfaces }}"
  when: __firewall_has_firewalld and (__firewall_plan.firewalld_runs or not ansible_check_mode)

- name: Say how to narrow what routers forward
  ansible.builtin.debug:
    msg: >-
      The firewall lets everything through that this router forwards, also to VPNs and containers. Set cloudvip_forwarding to routed to open it
      only for IPv4 between {{ __firewall_plan.interfaces | join(', ') }}, or to all to keep it so.
  when: firewall_model.router and firewall_model.forwarding | default('') == 'kept' and __firewall_found != 'none'
