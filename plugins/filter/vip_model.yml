---
DOCUMENTATION:
  name: vip_model
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.1.0"
  short_description: Check and complete the list of VIPs
  description:
    - Kept for compatibility; the roles do not use it.
    - Turns C(cloudvip_vips) into the model that the roles of this collection read.
    - Reports all problems in one error. Each names the variable, its value and what was expected.
  positional: _input
  options:
    _input:
      description: The value of C(cloudvip_vips).
      type: raw
      required: true
    cluster:
      description: The name of the cluster.
      type: str
      required: true
    nodes:
      description: The cluster's nodes by inventory name. With keepalived, the first node in the list that can take over does.
      type: list
      elements: str
      required: true
    vnics:
      description:
        - For each node its C(cloudvip_vnic) fact, see M(cloudvip.ha.vnic_facts).
        - Without it, the filter checks only what needs no node, and the model has no bindings and no addresses.
      type: dict
    pods:
      description: The value of C(cloudvip_pods), a list of VIPs for which the playbook attaches VNICs.
      type: raw
      default: []
    predicted:
      description:
        - Whether nodes may lack the VNIC of a POD, as in check mode. The filter then leaves out a POD for which no node has a VNIC, unless
          the POD has C(state=absent).
      type: bool
      default: false
    engine:
      description: The value of C(cloudvip_engine).
      type: str
      default: pacemaker
    cloud:
      description: The value of C(cloudvip_cloud).
      type: str
      default: oci
    profile:
      description: The value of C(cloudvip_profile).
      type: str
      default: balanced
    fencing:
      description: The value of C(cloudvip_fencing).
      type: str
      default: none
    fencing_cloud:
      description: The value of C(cloudvip_fencing_cloud).
      type: str
      default: ""
      version_added: "0.2.0"
    fencing_tag:
      description: The value of C(cloudvip_fencing_tag).
      type: str
      default: ""
      version_added: "0.2.0"
    quorum_device:
      description: The value of C(cloudvip_quorum_device).
      type: str
      default: ""
      version_added: "0.2.0"
    elector:
      description: The value of C(cloudvip_elector). Only the engine V(external) needs it.
      type: str
      default: ""
      version_added: "0.2.0"
    checks:
      description: The value of C(cloudvip_checks), the health checks that a node must pass to hold a VIP group.
      type: raw
      default: []
    notify:
      description: The value of C(cloudvip_notify), whom the nodes tell of VIPs that have moved.
      type: raw
      default: []
    services:
      description: The value of C(cloudvip_services), what runs on the node that serves a VIP group.
      type: raw
      default: []
    virtual_router_ids:
      description:
        - The value of C(cloudvip_virtual_router_ids), which maps VIP groups to numbers from 1 to 255.
        - Only keepalived needs them. A group without a number gets one that follows from the names of cluster and group.
      type: dict
      default: {}
    settings:
      description: More variables by name. A placeholder of the example inventory in one of them is an error.
      type: dict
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
