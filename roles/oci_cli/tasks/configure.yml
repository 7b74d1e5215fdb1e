---
- name: Configure | Note root's defaults and their directory
  cloudvip.ha.record:
    role: oci_cli
    files: ["{{ __oci_cli_defaults }}"]

- name: Configure | Create the directory of root's defaults
  ansible.builtin.file:
    path: "{{ __oci_cli_defaults | dirname }}"
    state: directory
    owner: root
    group: root
    mode: "0700"

- name: Configure | Write root's defaults
  cloudvip.ha.files:
    record: oci_cli
    files:
      - path: "{{ __oci_cli_defaults }}"
        content: "{{ lookup('cloudvip.ha.template', 'oci_cli_rc.j2') }}"
        mode: "0600"
  register: __oci_cli_configured
