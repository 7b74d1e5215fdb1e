---
# With no firewall at all. For Debian and Ubuntu; an Enterprise Linux comes with one.
ansible:
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventory/lab-pair
        - --extra-vars=firewall_provider=auto
  playbooks:
    cleanup: ../firewall/cleanup.yml
verifier:
  directory: ../firewall/tests_none
scenario:
  # The role leaves nothing that a reboot could undo.
  test_sequence: [cleanup, check, converge, idempotence, verify]
