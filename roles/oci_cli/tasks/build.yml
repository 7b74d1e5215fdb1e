---
- name: Build | Install the packages that venv needs
  ansible.builtin.package:
    name: "{{ __oci_cli_packages }}"
  when: __oci_cli_packages | length > 0

# An earlier run may have failed half-way, or an upgrade may have removed the environment's Python.
- name: Build | Remove a broken virtual environment
  ansible.builtin.file:
    path: "{{ __oci_cli_directory }}"
    state: absent

- name: Build | Create the parent directory of the virtual environment
  ansible.builtin.file:
    path: "{{ __oci_cli_home }}"
    state: directory
    owner: root
    group: root
    mode: "0755"

- name: Build | Install the CLI into a new virtual environment
  block:
    - name: Build | Create the virtual environment
      ansible.builtin.command:
        argv: ["{{ oci_cli_python }}", -m, venv, "{{ __oci_cli_directory }}"]
        creates: "{{ __oci_cli_directory }}/pyvenv.cfg"

    - name: Build | Copy the wheels
      ansible.builtin.copy:
        src: "{{ oci_cli_wheel_dir }}/"
        dest: "{{ __oci_cli_directory }}/wheels/"
        mode: "0644"
      when:
        - oci_cli_wheel_dir | length > 0
        - not ansible_check_mode

    - name: Build | Install the wheels
      ansible.builtin.command:
        argv: "{{ __oci_cli_planned.install_command }}"
        stdin: "{{ ('--index-url ' ~ oci_cli_index_url ~ '\n') if oci_cli_index_url else '' }}{{ __oci_cli_wheels }}"
        creates: "{{ __oci_cli_directory }}/bin/oci"
      # The index URL may contain a password. pip reads the URL from standard input, because every user can read a command line.
      no_log: "{{ oci_cli_secure_logging | bool and oci_cli_index_url | length > 0 }}"

    - name: Build | Remove the copied wheels
      ansible.builtin.file:
        path: "{{ __oci_cli_directory }}/wheels"
        state: absent

    - name: Build | Check the version of the new CLI
      ansible.builtin.command:
        argv: ["{{ __oci_cli_directory }}/bin/oci", --version]
      register: __oci_cli_built
      changed_when: false
      failed_when: __oci_cli_built.rc != 0 or __oci_cli_built.stdout != __oci_cli_planned.version
      when: not ansible_check_mode
  always:
    - name: Build | Free the disk space of a failed installation
      ansible.builtin.file:
        path: "{{ __oci_cli_directory }}"
        state: absent
      when: __oci_cli_built is not defined or __oci_cli_built is failed
