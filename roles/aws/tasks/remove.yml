---
- name: Remove | Work on the controller, once for the cluster
  when: inventory_hostname == __aws_first_node
  delegate_to: localhost
  vars:
    # Not the keyword `become`: a variable of the inventory would override it.
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  module_defaults:
    group/cloudvip.ha.aws: "{{ __aws_connection }}"
  block:
    - name: Remove | Name the cluster's objects
      cloudvip.ha.aws_plan:
        step: options
        model: "{{ aws_model }}"
      register: __aws_named

    - name: Remove | Take the nodes' permissions away
      cloudvip.ha.aws_instance_policy:
        name: "{{ __aws_named.requests.policy.name }}"
        cluster: "{{ aws_model.cluster }}"
        instances: "{{ __aws_named.requests.policy.instances }}"
        state: absent
      when: aws_iam | bool

    - name: Remove | Delete the addresses, routes and Elastic IPs
      cloudvip.ha.aws_vip:
        cluster: "{{ aws_model.cluster }}"
        interfaces: "{{ __aws_named.requests.vips.interfaces }}"
        vips: "{{ __aws_named.requests.vips.vips }}"
        state: absent

    - name: Remove | Delete the security group
      cloudvip.ha.aws_security_group:
        name: "{{ __aws_named.requests.security_group.name }}"
        cluster: "{{ aws_model.cluster }}"
        interfaces: "{{ __aws_named.requests.security_group.interfaces }}"
        state: absent
      when: aws_security | bool
