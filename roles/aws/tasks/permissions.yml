---
# The nodes detect missing permissions themselves. If the playbook does not manage IAM, an administrator needs the policy's text.
- name: Permissions | Show the policy that the nodes' IAM role needs
  ansible.builtin.debug:
    msg:
      Version: "2012-10-17"
      Statement: "{{ aws_statements }}"
  when: not aws_iam | bool and aws_statements is defined
