---
ansible:
  playbooks:
    cleanup: cleanup.yml
    converge: ../shared/oci_cli.yml
scenario:
  # The role leaves nothing that a reboot could undo.
  test_sequence: [cleanup, check, converge, idempotence, verify]
