---
# The cluster has released the VIPs. First the nodes lose the permission to use them, and the address becomes free last: it can be given
# to an instance at once.
- name: Delete | Work on the controller
  delegate_to: localhost
  vars:
    # Not the keyword `become`: a variable of the inventory would override it.
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  module_defaults:
    group/cloudvip.ha.openstack: "{{ __openstack_connection }}"
  block:
    - name: Delete | Plan the deletions
      cloudvip.ha.openstack_plan:
        step: absent
        model: "{{ openstack_model }}"
        nodes: "{{ openstack_nodes }}"
        security_rules: "{{ __openstack_planned.security_rules | default([]) }}"
      register: __openstack_unwanted

    - name: Delete | Remove the allowed address pairs of absent VIPs
      cloudvip.ha.openstack_address_pair:
        pairs: "{{ __openstack_unwanted.requests.pairs }}"
      when: __openstack_unwanted.requests.pairs | length > 0

    - name: Delete | Delete the floating IPs of absent VIPs
      cloudvip.ha.openstack_floating_ip:
        cluster: "{{ openstack_cluster }}"
        ports: "{{ __openstack_unwanted.requests.members }}"
        floating_ips: "{{ __openstack_unwanted.requests.floating_ips }}"
      when: __openstack_unwanted.requests.floating_ips | length > 0

    - name: Delete | Delete the ports that reserve absent VIPs
      cloudvip.ha.openstack_vip:
        cluster: "{{ openstack_cluster }}"
        vips: "{{ __openstack_unwanted.requests.vips }}"
      when: __openstack_unwanted.requests.vips | length > 0

    - name: Delete | Remove the security rules that only the previous engine needed
      cloudvip.ha.openstack_security_group:
        name: "{{ openstack_security_group }}"
        cluster: "{{ openstack_cluster }}"
        rules: "{{ __openstack_unwanted.requests.rules }}"
        purge_rules: false
        ports: "{{ __openstack_unwanted.requests.members }}"
      when: __openstack_unwanted.requests.rules | length > 0

# A VIP that is deleted from the inventory stays reserved in the cloud until a run deletes its port.
- name: Delete | List reserved VIPs that are not in the inventory
  ansible.builtin.debug:
    msg: >-
      Still reserved in the cloud, and not in cloudvip_vips: {{ __openstack_planned.unlisted | join(', ') }}.
      To delete them, put these lines there for one run.
  when: __openstack_planned.unlisted | default([]) | length > 0
