---
- name: Firewalld | Set it up
  ansible.builtin.include_tasks: main_firewalld_setup.yml
  # When `close` comes here, the role may have changed what the role `node` found.
  when: not __firewall_has_firewalld or __firewall_files is defined or not __firewall_policy_files | cloudvip.ha.is_written(node_found)

# Runs each time: an earlier run may have written the files and then failed. Check mode cannot ask a firewalld that it did not install.
- name: Firewalld | Load the policies that are not in force
  cloudvip.ha.firewalld_policies:
    # If the task above had nothing to do, the node has these texts already, and the controller need not render them again.
    policies:
      cloudvip-peers: >-
        {{ lookup('cloudvip.ha.template', 'cloudvip-peers.xml.j2') if __firewall_files is defined
           else node_found.files['/etc/firewalld/policies/cloudvip-peers.xml'] }}
      cloudvip-forward: >-
        {{ lookup('cloudvip.ha.template', 'cloudvip-forward.xml.j2') if __firewall_files is defined
           else node_found.files['/etc/firewalld/policies/cloudvip-forward.xml'] }}
    interfaces: "{{ firewall_model | cloudvip.ha.vip_interfaces(node=inventory_hostname) if firewall_model.router else [] }}"
  when: not (ansible_check_mode and (__firewall_package | default({}) is changed or __firewall_service | default({}) is changed))
