---
- name: References | Create the routes that have waited, if the nodes needed no change
  ansible.builtin.include_tasks: routes.yml
  when: "'routes' in __aws_result.pending | default([])"

# The entry point `main` has already created the new Elastic IPs, because the nodes move them with the VIPs.
- name: References | Associate the Elastic IPs with the VIPs
  ansible.builtin.import_tasks: call_cloud.yml
  vars:
    __aws_title: Associate the Elastic IPs with the VIPs
    __aws_function: create_cloud_references
