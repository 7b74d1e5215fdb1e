---
- name: Preflight | Gather facts about the distribution
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", distribution, pkg_mgr]
  when: ansible_facts['pkg_mgr'] is not defined or ansible_facts['os_family'] is not defined

- name: Preflight | Plan the installation, and refuse if a prerequisite is missing
  cloudvip.ha.preflight:
    step: oci_cli
    state: "{{ oci_cli_state }}"
    has_index: "{{ oci_cli_index_url is truthy }}"
    megabytes: "{{ __oci_cli_megabytes }}"
    options:
      wheel_dir: "{{ oci_cli_wheel_dir }}"
      python: "{{ oci_cli_python }}"
      metadata_url: "{{ oci_cli_metadata_url }}"
      federation_endpoint: "{{ oci_cli_federation_endpoint }}"
      package: "{{ __oci_cli_package.name }}"
      wheels: "{{ __oci_cli_wheels }}"
      pythons: "{{ __oci_cli_pythons }}"
      machines: "{{ __oci_cli_machines }}"
      home: "{{ __oci_cli_home }}"
      link: "{{ __oci_cli_link }}"
      defaults: "{{ __oci_cli_rc_file }}"
  register: __oci_cli_planned
