data "oci_identity_availability_domain" "this" {
  compartment_id = var.compartment_id
  ad_number      = var.availability_domain
}

data "oci_core_images" "oracle_linux" {
  compartment_id           = var.compartment_id
  operating_system         = "Oracle Linux"
  operating_system_version = "9"
  shape                    = var.shape
  sort_by                  = "TIMECREATED"
  sort_order               = "DESC"
}

resource "oci_core_instance" "node" {
  count               = 2
  compartment_id      = var.compartment_id
  display_name        = "${var.name}${count.index + 1}"
  availability_domain = data.oci_identity_availability_domain.this.name
  fault_domain        = "FAULT-DOMAIN-${count.index + 1}"
  shape               = var.shape
  metadata            = { ssh_authorized_keys = file(pathexpand(var.ssh_public_key_file)) }

  shape_config {
    ocpus         = var.ocpus[count.index]
    memory_in_gbs = max(6, var.ocpus[count.index])
  }

  source_details {
    source_type = "image"
    source_id   = data.oci_core_images.oracle_linux.images[0].id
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
  }
}
