---
- name: Check the node for drift from the role's declared state
  ansible.builtin.import_tasks: plan.yml

# `services` is the engine's traffic between the nodes: UDP 5405-5412 for corosync and TCP 2224 for pcsd, or VRRP, and conntrackd's port on routers.
- name: Add rules to iptables, nftables or ufw
  cloudvip.ha.packet_filter:
    provider: "{{ firewall_provider }}"
    peers: "{{ __firewall_plan.peers }}"
    services: "{{ __firewall_plan.services }}"
    forward: "{{ __firewall_plan.router }}"
    interfaces: "{{ __firewall_plan.admitted.interfaces }}"
    yields_forwarding: "{{ __firewall_plan.admitted.yields_forwarding }}"
    ports: "{{ __firewall_plan.ports }}"
    links: "{{ __firewall_plan.admitted.links }}"
    previous: "{{ __firewall_plan.admitted.previous }}"
    add_untried: "{{ __firewall_plan.admitted.add_untried }}"
  when: __firewall_plan.lacks_rules

- name: Show what could not be tried, and what the firewall's owner should change
  ansible.builtin.debug:
    msg: "{{ __firewall_plan.notices }}"
  when: __firewall_plan.notices | length > 0 and not __firewall_plan.closes_later

# The message is the same on all nodes, so that the summary of the run shows it only once.
- name: Show which ports to open by hand if no supported firewall was found
  ansible.builtin.debug:
    msg: >-
      This node has no firewall that the playbook knows how to open: neither firewalld nor ufw, nor iptables or nftables with rules that a
      service loads. So nothing was changed. If other software filters packets here, it has to let in {{ __firewall_plan.needed }}.
  when:
    - firewall_provider == 'auto' and __firewall_plan.provider == 'none'
    - __firewall_plan.needed | length > 0
    # If rules are still to be closed, the role runs again after the switch. Show the message then, with only the ports that stay open.
    - not __firewall_plan.closes_later

- name: Show how to exempt the nodes from the ban daemons that run here
  ansible.builtin.debug:
    msg: "{{ __firewall_plan.ban_advice }}"
  when: __firewall_plan.ban_advice | length > 0 and not __firewall_plan.closes_later

- name: Install the firewall's packages, files and units, if the node has drifted
  ansible.builtin.include_tasks: converge.yml
  when: __firewall_plan.drift.found

# Runs even without drift, because an earlier run may have written the files and then failed. Check mode skips a firewalld that is not running yet.
- name: Load the firewalld policies that differ from the running configuration
  cloudvip.ha.firewalld_policies:
    policies: "{{ __firewall_policies }}"
    interfaces: "{{ __firewall_plan.bound_interfaces }}"
    openings: "{{ __firewall_plan.admitted }}"
    former_interfaces: "{{ __firewall_plan.former_interfaces }}"
  when: __firewall_has_firewalld and (__firewall_plan.firewalld_runs or not ansible_check_mode)
