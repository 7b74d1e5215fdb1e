---
minor_changes:
  - A VIP's ``ports`` opens ports for its clients, in the nodes' firewall and in a security group of the cluster.
  - A POD's ``nsg_ids`` puts the VNICs that the run attaches into network security groups of yours.
  - >-
    ``move.yml``, ``maintenance.yml``, ``update.yml``, ``remove_node.yml`` and ``drill.yml`` examine the cloud first, as ``status.yml`` does, and
    move no group to a node whose security rules would refuse its clients. Without a cloud login they go on, and say "Not examined".
bugfixes:
  - >-
    The verdict reads the security lists and groups of the nodes' interfaces. It no longer says "All is well" of routers that could forward only
    SSH and ICMP, of services whose ports are all closed, of a standby that would refuse the holder's clients, or of connection sync behind
    stateful rules. Such clusters now fail ``status.yml``, and the first and the third can fail ``site.yml``; each message has the missing rule.
