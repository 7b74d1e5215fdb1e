---
# Copy this directory, replace every CHANGE_ME, and run:
#   ansible-playbook site.yml -i inventory/<your copy>
#
# Each group below `cloudvip` is a cluster. Its name has to be unique in the tenancy. Its hosts are
# the cluster's nodes; with keepalived, the first healthy node takes over. If a node has to
# be in a second group here, set cloudvip_cluster and cloudvip_nodes in group_vars/<cluster>.yml.
cloudvip:
  children:
    vrouters:
      hosts:
        vr1:
          ansible_host: CHANGE_ME_ADDRESS_OF_VR1   # the address that SSH reaches
        vr2:
          ansible_host: CHANGE_ME_ADDRESS_OF_VR2
        vr3:
          ansible_host: CHANGE_ME_ADDRESS_OF_VR3

    # A second cluster:
    # frontends:
    #   hosts:
    #     web1: {ansible_host: 192.0.2.11}
    #     web2: {ansible_host: 192.0.2.12}
