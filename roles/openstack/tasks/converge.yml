---
# A security group only adds to what the ports' other groups allow, so no port loses traffic by joining it.
- name: Converge | Allow the cluster's traffic between the nodes
  cloudvip.ha.openstack_security_group:
    name: "{{ openstack_security_group }}"
    cluster: "{{ openstack_cluster }}"
    rules: "{{ __openstack_planned.requests.security_group.rules }}"
    purge_rules: false
    ports: "{{ __openstack_planned.requests.security_group.ports }}"
  when: "'security_group' in __openstack_planned.requests"

- name: Converge | Reserve the VIPs
  cloudvip.ha.openstack_vip:
    cluster: "{{ openstack_cluster }}"
    vips: "{{ __openstack_planned.requests.vips }}"
  register: __openstack_reserved
  when: "'vips' in __openstack_planned.requests"

- name: Converge | Complete the model with the VIPs' ports
  cloudvip.ha.openstack_plan:
    step: model
    model: "{{ openstack_model }}"
    ports: "{{ __openstack_reserved.vips }}"
  register: __openstack_completed
  when: "'vips' in __openstack_planned.requests"

- name: Converge | Add the VIPs to the nodes' allowed address pairs
  cloudvip.ha.openstack_address_pair:
    pairs: "{{ __openstack_planned.requests.pairs }}"
  when: "'pairs' in __openstack_planned.requests"
