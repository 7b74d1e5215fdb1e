# Compares the wanted nodes with the existing instances, for the preconditions in nodes.tf. A resource cannot read its own state.

data "oci_core_instances" "existing" {
  compartment_id = var.compartment_id
}

data "oci_core_vnic_attachments" "existing" {
  compartment_id = var.compartment_id
}

locals {
  arm_shape = "[.]Standard[.]A([0-9]|mpere)"

  # The subnet tells the nodes from other instances of the same name.
  in_node_subnet = [
    for attachment in data.oci_core_vnic_attachments.existing.vnic_attachments : attachment.instance_id
    if attachment.state == "ATTACHED" && attachment.subnet_id == oci_core_subnet.nodes.id
  ]

  existing_nodes = flatten([for node in local.nodes : [
    for instance in data.oci_core_instances.existing.instances : {
      name                 = node.name
      is_running           = instance.state == "RUNNING"
      changes_architecture = can(regex(local.arm_shape, instance.shape)) != can(regex(local.arm_shape, node.shape))
      is_changed = anytrue([
        instance.availability_domain != node.availability_domain,
        node.fault_domain != null && instance.fault_domain != node.fault_domain,
        instance.shape != node.shape,
        one(instance.shape_config[*].ocpus) != node.ocpus,
        one(instance.shape_config[*].memory_in_gbs) != node.memory_in_gbs,
      ])
    } if instance.display_name == node.name && contains(local.in_node_subnet, instance.id)
  ]])

  other_architecture = [for node in local.existing_nodes : node.name if node.changes_architecture]
  running            = [for node in local.existing_nodes : node.name if node.is_running]
  interrupted        = [for node in local.existing_nodes : node.name if node.is_running && node.is_changed]

  # A single instance is left by a launch that found no capacity for the other one, and may change freely.
  stops_the_cluster = alltrue([
    length(local.existing_nodes) > 1,
    length(local.interrupted) > 0,
    length(local.interrupted) == length(local.running),
    length(local.other_architecture) == 0,
  ])
}
