---
# With the iptables rules of Ubuntu's images for OCI, which the role has to detect.
# For Debian and Ubuntu. Enterprise Linux comes with firewalld, which the scenario `firewall` covers.
ansible:
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventory/lab-pair
        - --extra-vars=firewall_provider=auto
  playbooks:
    cleanup: cleanup.yml
scenario:
  test_sequence:
    - cleanup
    - check
    - converge
    - idempotence
    - verify
    - side_effect
    - verify
    - side_effect ../firewall/remove.yml
    - verify ../firewall/tests_removed ../firewall/tests_iptables
verifier:
  directory: ../firewall/tests
  additional_files_or_dirs:
    - ../tests_iptables/test_*.py
