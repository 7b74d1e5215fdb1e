---
# Routes and new Elastic IPs exist since `main`, because the nodes move them.
- name: References | Lead Elastic IPs to the VIPs
  ansible.builtin.import_tasks: step.yml
  vars:
    __aws_title: Lead Elastic IPs to the VIPs
    __aws_function: create_cloud_references
