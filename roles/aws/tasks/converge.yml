---
- name: Converge | Allow the cluster's traffic between the nodes
  cloudvip.ha.aws_security_group:
    name: "{{ __aws_planned.requests.security_group.name }}"
    cluster: "{{ aws_model.cluster }}"
    interfaces: "{{ __aws_planned.requests.security_group.interfaces }}"
    rules: "{{ __aws_planned.requests.security_group.rules }}"
    purge: "{{ __aws_purge }}"
  when: "'security_group' in __aws_kinds"

- name: Converge | Set up the addresses, routes and Elastic IPs
  cloudvip.ha.aws_vip:
    cluster: "{{ aws_model.cluster }}"
    interfaces: "{{ __aws_planned.requests.vips.interfaces }}"
    route_tables: "{{ aws_route_tables }}"
    forwarding: "{{ aws_model.router }}"
    vips: "{{ __aws_planned.requests.vips.vips }}"
    purge: "{{ __aws_purge }}"
  register: __aws_created

- name: Converge | Complete the plan with these objects
  cloudvip.ha.aws_plan:
    step: options
    model: "{{ aws_model }}"
    disk_keys: "{{ __aws_planned.disk_keys }}"
    created: "{{ __aws_created }}"
  register: __aws_completed

- name: Converge | Permit the nodes to move them
  cloudvip.ha.aws_instance_policy:
    name: "{{ __aws_planned.requests.policy.name }}"
    cluster: "{{ aws_model.cluster }}"
    instances: "{{ __aws_planned.requests.policy.instances }}"
    statements: "{{ __aws_newest.requests.policy.statements }}"
    purge: "{{ __aws_purge }}"
  when: "'policy' in __aws_kinds"
