---
# A node finds out by itself what it may not do. If the playbook does not write the policy, a person needs its text.
- name: Permissions | Show the policy that the nodes' role needs
  ansible.builtin.debug:
    msg:
      Version: "2012-10-17"
      Statement: "{{ aws_statements }}"
  when: not aws_iam | bool and aws_statements is defined
