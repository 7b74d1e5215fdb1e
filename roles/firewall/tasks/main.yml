---
- name: Ask whether the engines and firewalld run
  ansible.builtin.command:
    argv: "{{ ['systemctl', 'is-active'] + __firewall_units }}"
  register: __firewall_asked
  changed_when: false
  check_mode: false
  # systemctl also fails when one of them does not run.
  failed_when: __firewall_asked.stdout_lines | length != 3
  # What the role `node` has found is out of date when the run comes here a second time.
  when: __firewall_asked is defined or __firewall_units is not subset(node_found.states | default({}))

- name: Add rules to the firewall that the node uses
  cloudvip.ha.packet_filter:
    provider: "{{ firewall_provider }}"
    peers: "{{ __firewall_peers }}"
    services: "{{ __firewall_services }}"
    forward: "{{ firewall_model.router }}"
  register: __firewall_filter
  when: firewall_provider not in ['firewalld', 'none']

- name: Add policies to firewalld
  ansible.builtin.import_tasks: main_firewalld.yml
  when: __firewall_provider == 'firewalld'

- name: Say which ports the role could not open
  ansible.builtin.debug:
    msg: >-
      This node has no firewall that the playbook knows how to open: neither firewalld, nor iptables or nftables with rules that a service
      loads. So nothing was changed. If other software filters packets here, it has to let in from {{ __firewall_peers | join(', ') }}:
      {{ __firewall_services | map('dict2items') | map('map', attribute='value') | map('join', ' ') | join(', ') }}.
  when:
    - __firewall_filter.provider | default() == 'none'
    - __firewall_services | length > 0
