---
# Builds a pair with site.yml, and cuts the holder's power under a probe.
# Its create and destroy steps also create and remove the machines of the other scenarios.
ansible:
  playbooks:
    converge: ../shared/site.yml
    side_effect: ../shared/kill.yml
scenario:
  test_sequence:
    - create
    - cleanup
    - converge
    - side_effect
    - verify
    - destroy
verifier:
  directory: ../shared/tests
