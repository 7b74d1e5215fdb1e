---
ansible:
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventory/lab-pair
        - --extra-vars=@${MOLECULE_SCENARIO_DIRECTORY}/vars/router.yml
  playbooks:
    converge: ../shared/site.yml
verifier:
  additional_files_or_dirs:
    - ../../shared/tests/test_*.py
