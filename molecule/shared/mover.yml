---
# Installs the agent and creates its VIPs, without an engine that would claim them.
- name: Build the model
  ansible.builtin.import_playbook: model.yml

- name: Create what the cloud lacks
  hosts: cloudvip
  gather_facts: false
  any_errors_fatal: true
  roles:
    - role: cloudvip.ha.oci

- name: Install the mover
  hosts: cloudvip
  gather_facts: false
  any_errors_fatal: true
  force_handlers: true
  become: true
  roles:
    # The firewall of the Enterprise Linux images drops the heartbeats, so `cloudvip doctor` would fail.
    - role: cloudvip.ha.firewall
      when: lookup('ansible.builtin.env', 'CLOUDVIP_RELEASE') is match('el')
    - role: cloudvip.ha.vip_agent
      vars:
        vip_agent_private_ips: "{{ hostvars[lookup('cloudvip.ha.cluster', 'nodes') | first].oci_private_ips }}"
        vip_agent_metrics: true
