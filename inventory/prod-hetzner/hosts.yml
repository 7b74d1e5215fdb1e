---
# Two servers in Hetzner Cloud, with a floating IP. Copy this directory, replace every CHANGE_ME, and run:
#   ansible-playbook site.yml -i inventory/<your copy>
# inventory/prod explains the settings that this example does not have.
cloudvip:
  children:
    web:                                  # a cluster
      hosts:
        web1:
          ansible_host: CHANGE_ME_ADDRESS_OF_WEB1         # the address that SSH reaches
          cloudvip_command_node_id: CHANGE_ME_ID_OF_WEB1  # the number in `hcloud server list`
        web2:
          ansible_host: CHANGE_ME_ADDRESS_OF_WEB2
          cloudvip_command_node_id: CHANGE_ME_ID_OF_WEB2
