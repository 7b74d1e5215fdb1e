locals {
  nodes = [for index in range(2) : {
    name                = "${var.name}${index + 1}"
    availability_domain = data.oci_identity_availability_domain.node[index].name
    fault_domain        = var.fault_domains == null ? null : "FAULT-DOMAIN-${var.fault_domains[index]}"
    shape               = element(flatten([try(jsondecode(var.shape), var.shape)]), index)
    ocpus               = var.ocpus[index]
    memory_in_gbs       = max(6, var.ocpus[index])
  }]
}

data "oci_identity_availability_domain" "node" {
  count          = 2
  compartment_id = var.compartment_id
  ad_number      = element(flatten([var.availability_domain]), count.index)
}

data "oci_core_images" "oracle_linux" {
  count                    = 2
  compartment_id           = var.compartment_id
  operating_system         = "Oracle Linux"
  operating_system_version = "9"
  shape                    = local.nodes[count.index].shape
  sort_by                  = "TIMECREATED"
  sort_order               = "DESC"
}

resource "oci_core_instance" "node" {
  count               = 2
  compartment_id      = var.compartment_id
  display_name        = local.nodes[count.index].name
  availability_domain = local.nodes[count.index].availability_domain
  fault_domain        = local.nodes[count.index].fault_domain
  shape               = local.nodes[count.index].shape
  metadata            = { ssh_authorized_keys = file(pathexpand(var.ssh_public_key_file)) }

  shape_config {
    ocpus         = local.nodes[count.index].ocpus
    memory_in_gbs = local.nodes[count.index].memory_in_gbs
  }

  # Some tenancies refuse a launch with version 1 of the metadata service. cloudvip uses only version 2.
  instance_options {
    are_legacy_imds_endpoints_disabled = true
  }

  source_details {
    source_type = "image"
    source_id   = data.oci_core_images.oracle_linux[count.index].images[0].id
  }

  create_vnic_details {
    subnet_id = oci_core_subnet.nodes.id
    # Oracle might otherwise give a node the address of the VIP.
    private_ip       = cidrhost(local.node_cidr, 11 + count.index)
    assign_public_ip = true
  }

  lifecycle {
    ignore_changes = [
      # The playbook sets these.
      create_vnic_details[0].nsg_ids, create_vnic_details[0].skip_source_dest_check, create_vnic_details[0].freeform_tags,
      # Oracle's next image, or a colleague's key, would replace both nodes at once.
      source_details[0].source_id, metadata,
    ]

    precondition {
      condition     = !contains(local.other_architecture, local.nodes[count.index].name)
      error_message = "The shape ${local.nodes[count.index].shape} has another architecture than the image of ${local.nodes[count.index].name}. Keep the architecture, or destroy first: see \"Remove it all\" in docs/terraform.md."
    }

    precondition {
      # The first node reports it for both.
      condition     = count.index > 0 || !local.stops_the_cluster
      error_message = "This would restart or replace ${join(" and ", local.interrupted)} while no other node runs to serve the VIPs. Change one node at a time, while the other one runs: shape, ocpus, availability_domain and fault_domains take a value for each node, such as shape = [\"NEW\", \"OLD\"]. See \"Change the nodes\" in docs/terraform.md."
    }
  }
}
