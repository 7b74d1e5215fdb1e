---
# How this machine reaches the lab's nodes.
ansible_user: opc
ansible_python_interpreter: /usr/bin/python3
ansible_ssh_private_key_file: /var/lib/cloudvip-lab/ssh/id_ed25519
ansible_ssh_common_args: -o UserKnownHostsFile=/var/lib/cloudvip-lab/ssh/known_hosts -o StrictHostKeyChecking=yes

# The lab's credential for fencing, `power`, may stop every server of the lab.
cloudvip_fencing_scope: project

# The nodes share the clock of the machine they run on.
node_time_sync: false

# The images come without a firewall.
firewall_provider: firewalld
