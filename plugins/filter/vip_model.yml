---
DOCUMENTATION:
  name: vip_model
  version_added: "0.1.0"
  short_description: Check and complete the list of VIPs
  extends_documentation_fragment: [cloudvip.ha.deprecated_filter, cloudvip.ha.vip_model]
  notes:
    - Turns C(cloudvip_vips) into the model that the roles of this collection read.
    - Reports all problems in one error. Each names the variable, its value and what was expected.
  positional: _input
EXAMPLES: |
  - name: Build the model
    ansible.builtin.set_fact:
      node_model: >-
        {{ cloudvip_vips | cloudvip.ha.vip_model(cluster='vrouters', nodes=['vr1', 'vr2'], vnics=vnics) }}
RETURN:
  _value:
    description: The model.
    type: dict
    sample:
      cluster: vrouters
      engine: pacemaker
      cloud: oci
      exclusive: true
      profile: balanced
      fencing: none
      router: false
      nodes: [vr1, vr2]
      addresses: {vr1: 192.0.2.11, vr2: 192.0.2.12}
      interfaces: {vr1: ens3, vr2: ens3}
      checks:
        - {name: web, type: tcp, interval: 2, timeout: 1, fall: 2, rise: 2, port: 80, host: 127.0.0.1}
      services:
        - {name: web, group: main, unit: nginx, agent: null, options: {}, essential: true}
      notify: [command]
      groups:
        - name: main
          preferred_node: null
          virtual_router_id: 91
          vips:
            - name: transit
              address: 192.0.2.50
              prefix: 24
              state: present
              display_name: vrouters-transit
              tags: {}
              public_ip: null
              subnet_id: null
              routes: []
              group: main
              bindings:
                vr1: {interface: ens3, mac: "02:00:17:00:00:01", vnic_id: ocid1.vnic.a, primary: 192.0.2.11}
                vr2: {interface: ens3, mac: "02:00:17:00:00:02", vnic_id: ocid1.vnic.b, primary: 192.0.2.12}
      absent: []
