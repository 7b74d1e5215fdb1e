---
minor_changes:
  - The manual has procedures for a node that is cloned from its peer, a new shape, and another compartment.
  - lab - Oracle Cloud has the compartment ``spare``, and ``ChangeInstanceCompartment``.
bugfixes:
  - oci - after the instances have moved to another compartment, a run keeps using the cluster's security groups, and moves
    the nodes' permissions. It used to fail on the name of the old policy. Nodes in different compartments can fence each other.
  - vip_agent - on a clone of a node, ``cloudvip doctor`` no longer advises taking the original's address.
