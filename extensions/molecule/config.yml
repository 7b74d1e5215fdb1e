---
# What all scenarios share. molecule/<role>/molecule.yml says what one has beyond it.
prerun: false
# The scenario default makes the machines before the others and removes them after the last.
shared_state: true
ansible:
  env:
    ANSIBLE_CONFIG: ${MOLECULE_PROJECT_DIRECTORY}/ansible.cfg
    ANSIBLE_COLLECTIONS_PATH: ${MOLECULE_PROJECT_DIRECTORY}/collections
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventory/lab-pair
  playbooks:
    # Not prepare, which is done once for all scenarios that share the machines.
    cleanup: ../shared/reset.yml
    converge: ../shared/converge.yml
    side_effect: ../shared/reboot.yml
verifier:
  name: testinfra
  directory: tests
  options:
    ansible-inventory: ${MOLECULE_PROJECT_DIRECTORY}/inventory/lab-pair
    hosts: ansible://cloudvip?sudo=True
scenario:
  # Molecule's own sequences have steps that no scenario has, and would start a lab only to remove it.
  create_sequence: [create]
  converge_sequence: [create, converge]
  destroy_sequence: [destroy]
  test_sequence:
    - cleanup
    - check
    - converge
    - idempotence
    - verify
    - side_effect
    - verify
