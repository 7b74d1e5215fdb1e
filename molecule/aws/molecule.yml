---
ansible:
  env:
    CLOUDVIP_MOLECULE_CLOUD: aws
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventory/lab-aws
verifier:
  options:
    ansible-inventory: ${MOLECULE_PROJECT_DIRECTORY}/inventory/lab-aws
scenario:
  # The role leaves nothing that a reboot could undo.
  test_sequence: [cleanup, check, converge, idempotence, verify]
