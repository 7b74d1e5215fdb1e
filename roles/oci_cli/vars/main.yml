---
# The platforms that have the CLI as a package, and the package that enables its repository.
__oci_cli_package_by_platform:
  OracleLinux 8: {name: python36-oci-cli, repository: oraclelinux-developer-release-el8}
  OracleLinux 9: {name: python39-oci-cli, repository: oraclelinux-developer-release-el9}
  default: {name: ""}
__oci_cli_package: "{{ __oci_cli_package_by_platform | cloudvip.ha.for_platform(ansible_facts) }}"

# The packages that Python's venv module needs.
__oci_cli_packages_by_platform:
  Debian: [python3-venv]
  default: []
__oci_cli_packages: "{{ __oci_cli_packages_by_platform | cloudvip.ha.for_platform(ansible_facts) }}"

__oci_cli_ca_bundle_by_platform:
  Debian: /etc/ssl/certs/ca-certificates.crt
  RedHat: /etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem
  default: ""
__oci_cli_ca_bundle: "{{ oci_cli_ca_bundle or __oci_cli_ca_bundle_by_platform | cloudvip.ha.for_platform(ansible_facts) }}"

__oci_cli_rc_file: /root/.oci/oci_cli_rc

# The wheels go into a virtual environment, and the command is a link into it.
__oci_cli_wheels: "{{ lookup('ansible.builtin.file', role_path ~ '/files/requirements.txt') }}"
__oci_cli_home: /opt/cloudvip-oci-cli
__oci_cli_directory: "{{ __oci_cli_home }}/{{ __oci_cli_planned.release }}"
__oci_cli_link: /usr/local/bin/oci

# Required free disk space. The virtual environment takes 806 MiB with bytecode, and copied or downloaded wheels may be on the same disk.
__oci_cli_megabytes: 1200

# The interpreters and CPU architectures for which files/requirements.txt has wheels.
__oci_cli_pythons: [cpython 3.9, cpython 3.10, cpython 3.11, cpython 3.12, cpython 3.13]
__oci_cli_machines: [x86_64, aarch64]
