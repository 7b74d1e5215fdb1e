---
- name: Configure | Build the node's configuration
  ansible.builtin.set_fact:
    __vip_agent_config: "{{ __vip_agent_built_config }}"

# Every node gets its configuration before the cluster learns of a change. The cluster then tells the holder to reload it.
- name: Configure | Write the groups, endpoints and health checks
  cloudvip.ha.files:
    record: vip_agent
    files: "{{ [__vip_agent_config_file] + __vip_agent_checks_files }}"
    absent: >-
      {{ ([] if __vip_agent_checks_files else [__vip_agent_checks_file.path])
         + ([] if __vip_agent_has_credential | bool else [__vip_agent_credential_path, __vip_agent_authority_path]) }}
  register: __vip_agent_configured
