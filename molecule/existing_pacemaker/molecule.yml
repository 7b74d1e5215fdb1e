---
ansible:
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventory/lab-pair
        - --extra-vars=cloudvip_engine=existing_pacemaker
        - --extra-vars=firewall_provider=auto
  playbooks:
    converge: ../shared/site.yml
