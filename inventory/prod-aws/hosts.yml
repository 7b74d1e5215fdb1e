---
# Two instances in AWS. Copy this directory, replace every CHANGE_ME, and run:
#   ansible-playbook site.yml -i inventory/<your copy>
# inventory/prod explains the settings that this example does not have.
cloudvip:
  children:
    web:                                  # a cluster; its name has to be unique in the VPC
      hosts:
        web1:
          ansible_host: CHANGE_ME_ADDRESS_OF_WEB1   # the address that SSH reaches
        web2:
          ansible_host: CHANGE_ME_ADDRESS_OF_WEB2
