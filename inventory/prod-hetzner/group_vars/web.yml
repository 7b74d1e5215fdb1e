---
# This example has run only against the lab's emulation, never at Hetzner. See docs/command.md.
ansible_user: root

cloudvip_cloud: command
# Keep a script of your own outside of this directory. Ansible would run it as an inventory script.
cloudvip_command: "{{ playbook_dir }}/files/hetzner-floating-ip"
cloudvip_command_packages: [hcloud-cli, jq]   # as Debian names them
cloudvip_command_secrets:
  # A "Read & Write" token, encrypted with `ansible-vault encrypt_string`. Every node stores it,
  # and it can delete any server of its project, so give the cluster a project of its own.
  HCLOUD_TOKEN: CHANGE_ME_TOKEN

# The nodes talk to each other at their public addresses. A Hetzner Cloud Firewall has to admit
# UDP between them for Pacemaker, and has no rule that could admit keepalived's VRRP.
cloudvip_engine: pacemaker                # or keepalived

# Create each floating IP first. The cluster puts it on the holder:
#   hcloud floating-ip create --type ipv4 --home-location fsn1 --name shop
cloudvip_vips:
  - name: shop
    id: CHANGE_ME_ID_OF_SHOP              # the number in `hcloud floating-ip list`
    address: CHANGE_ME_ADDRESS_OF_SHOP
    prefix: 32
