---
# Two servers in Hetzner Cloud: `lab up --cloud hetzner`. `lab ids` lists the IDs.
cloudvip:
  children:
    web:
      hosts:
        n1: {ansible_host: 198.18.100.11, cloudvip_command_node_id: 51000001}
        n2: {ansible_host: 198.18.100.12, cloudvip_command_node_id: 51000002}
