---
# One cluster: three routers between a transit network and two PODs. This file has the name of the
# cluster's group in hosts.yml.

# The engine decides which node serves the VIPs: `pacemaker` (a majority decides) or `keepalived`
# (quicker, and needs no majority).
cloudvip_engine: pacemaker

# Where the nodes are:
#   oci        Oracle Cloud
#   aws        begin with inventory/prod-aws instead
#   openstack  begin with inventory/prod-openstack instead
#   command    another provider, whose API your own script calls: see inventory/prod-hetzner
#   none       a plain network, such as a data centre, Proxmox, libvirt or a VLAN. The nodes announce
#              the addresses themselves, and the settings below for OCIDs, tags, public IPs, routes
#              and PODs do not apply
cloudvip_cloud: oci

# The profile sets all timers, and so how soon a silent node is replaced. docs/inventory.md has the times.
#   fast      for nodes of one availability domain, on a network that loses nothing
#   balanced  the default
#   tolerant  survives maintenance between availability domains
cloudvip_profile: balanced

# After a planned move, the old holder goes on answering for 30 s, until the traffic has switched over.
# cloudvip_linger: true

# Open connections through the routers, as with SNAT, survive a failover only if the nodes share them.
# cloudvip_sync_connections: true

# A group moves back to its `preferred_node` when that node has been healthy for so many seconds.
# By default, and after you have moved it yourself, a group stays where it is.
# cloudvip_failback_delay: 300

# How the cluster makes sure that a silent node is off. `none` is sound for a cluster that only
# serves VIPs, not for one that writes to a shared disk: that needs `oci` or `devices` (docs/fencing.md).
cloudvip_fencing: none
# `oci` lets a node stop every instance in its compartment, so give the cluster one of its own. To accept that:
# cloudvip_fencing_scope: compartment

# The nodes are routers: they forward IPv4 between the interfaces that have VIPs. For a proxy or a
# server, which has to keep its subnets apart, write `none`, and delete `networks`, `snat` and `isolated` below.
cloudvip_forwarding: routed

# The VIPs. Each is an unused address in a subnet in which every node has a VNIC; the prefix is that
# of the subnet. The playbook finds interfaces and OCIDs itself. To add a VIP, add it here and run
# the playbook again: the others lose no packet.
# The routers' interfaces need security rules for each port that is to pass: for the vendor's network in the transit subnet,
# and for the customers in each POD. The run prints the missing rules. See docs/security-rules.md.
cloudvip_vips:
  - name: transit
    address: CHANGE_ME_TRANSIT_ADDRESS
    prefix: 28
  - name: pod1
    address: CHANGE_ME_POD1_ADDRESS
    prefix: 28
    # The customers behind this POD, see docs/routers.md. A POD without any needs none of these keys.
    networks:                     # every router gets a route to them through the POD's gateway
      - {name: customer1, destination: CHANGE_ME_CUSTOMER1_NETWORK}  # such as 172.16.1.0/24
    snat: true                    # connections into the POD have its VIP as their source
    isolated: true                # its customers reach neither each other nor other isolated PODs
  - name: pod2
    address: CHANGE_ME_POD2_ADDRESS
    prefix: 28
    # Everything else is optional:
    # group: main                 # VIPs of one group are always on the same node
    # preferred_node: vr1         # where the group starts; see cloudvip_failback_delay
    # interface: ens6             # only if a node has several VNICs in the subnet
    # display_name: vrouters-pod2 # in the cloud's console
    # tags: {team: network}       # free-form tags in the cloud
    # defined_tags: {Operations: {CostCenter: web}}
    # ports:                      # opened for a service on the VIP, on the nodes and in the cloud
    #   - {port: 53, protocol: udp, from: 10.0.0.0/16}
    # public_ip: true             # a reserved public IP, which follows the VIP
    # routes:                     # rules of the VCN's route tables that lead to this VIP (IPv4
    #                             # only); makes the nodes routers
    #   - {route_table_id: ocid1.routetable.oc1.iad.aaaa, destination: 192.0.2.0/24}
    # state: absent               # removes the VIP and its object in the cloud; deleting its lines is refused

# PODs whose VNICs are not attached yet: like a VIP, plus the subnet. Each node gets a VNIC there,
# and its interface is configured permanently. If you attach the VNICs yourself, list the POD's
# address among the VIPs instead.
# cloudvip_pods:
#   - name: pod3
#     address: 10.0.0.68
#     prefix: 28
#     subnet_id: ocid1.subnet.oc1.iad.bbbb
#     nsg_ids: [ocid1.networksecuritygroup.oc1.iad.cccc]  # optional: groups of yours for the new VNICs
#     mtu: 1500  # optional: for customers behind a VPN

# Health checks, which the standbys have to pass too. If a check fails on the holder, the VIPs
# move to a node on which all checks pass. Do not check a service of cloudvip_services here: it
# does not run on a standby.
# cloudvip_checks:
#   - {name: proxy, type: process, process: haproxy}
#   - {name: stats, type: http, url: "http://127.0.0.1:8404/health"}    # status: 200
#   - {name: dns, type: tcp, port: 53}                                  # host: 127.0.0.1
#   - {name: disk, type: script, command: /usr/local/bin/disk-ok /srv}  # no shell
#     # All of them take: interval: 2, timeout: 1 (seconds), fall: 2, rise: 2 (times in a row),
#     # and `group`, which limits the check to one VIP group

# Services that run only on the holder of the VIPs. A service's check counts only there.
# cloudvip_services:
#   - {name: web, unit: nginx, test: nginx -t, check: {type: http, url: "http://127.0.0.1:8080/health"}}
#   - {name: reports, unit: reports, essential: false}  # if it fails, the VIPs stay

# Hooks that are called when VIPs have moved.
# cloudvip_notify:
#   - url: "https://hooks.example.com/x"     # gets JSON, which Slack and Mattermost show
#   - topic: ocid1.onstopic.oc1.iad.bbbb     # OCI Notifications: mail, PagerDuty and others
#   - command: /usr/local/bin/after-move     # runs on the node, as the user cloudvip-notify
#     "on": [moved, released, let_go, lost]  # docs/notifications.md lists the events

# keepalived only: the id of a group's virtual router. Needed only if an error says that the
# automatic id is taken.
# cloudvip_virtual_router_ids: {main: 51}
