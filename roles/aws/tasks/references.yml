---
# Routes and Elastic IPs exist since `main`, because the nodes move them.
- name: References | Say which public address each VIP has
  ansible.builtin.debug:
    msg: "{{ __aws_newest.public_ips }}"
  when: inventory_hostname == __aws_first_node and __aws_newest.public_ips | length > 0
