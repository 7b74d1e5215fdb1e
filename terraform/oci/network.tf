locals {
  vcn_cidr  = "10.20.0.0/16"
  node_cidr = cidrsubnet(local.vcn_cidr, 8, 0)
}

resource "oci_core_vcn" "this" {
  compartment_id = var.compartment_id
  display_name   = var.name
  cidr_blocks    = [local.vcn_cidr]
}

resource "oci_core_internet_gateway" "this" {
  compartment_id = var.compartment_id
  vcn_id         = oci_core_vcn.this.id
  display_name   = var.name
}

resource "oci_core_route_table" "nodes" {
  compartment_id = var.compartment_id
  vcn_id         = oci_core_vcn.this.id
  display_name   = "${var.name}-nodes"

  route_rules {
    destination       = "0.0.0.0/0"
    destination_type  = "CIDR_BLOCK"
    network_entity_id = oci_core_internet_gateway.this.id
  }

  lifecycle {
    # The playbook adds the routes of VIPs.
    ignore_changes = [route_rules]
  }
}

# The playbook opens the cluster's own ports and the `ports` of the VIPs, in network security groups.
resource "oci_core_security_list" "nodes" {
  compartment_id = var.compartment_id
  vcn_id         = oci_core_vcn.this.id
  display_name   = "${var.name}-nodes"

  dynamic "ingress_security_rules" {
    for_each = var.ssh_sources
    content {
      description = "SSH"
      source      = ingress_security_rules.value
      protocol    = "6"
      tcp_options {
        min = 22
        max = 22
      }
    }
  }

  dynamic "ingress_security_rules" {
    for_each = setunion(var.ssh_sources, [local.vcn_cidr])
    content {
      description = "Ping, for drills"
      source      = ingress_security_rules.value
      protocol    = "1"
    }
  }

  ingress_security_rules {
    description = "Path MTU discovery"
    source      = "0.0.0.0/0"
    protocol    = "1"
    icmp_options {
      type = 3
      code = 4
    }
  }

  egress_security_rules {
    destination = "0.0.0.0/0"
    protocol    = "all"
  }
}

resource "oci_core_subnet" "nodes" {
  compartment_id    = var.compartment_id
  vcn_id            = oci_core_vcn.this.id
  display_name      = "${var.name}-nodes"
  cidr_block        = local.node_cidr
  route_table_id    = oci_core_route_table.nodes.id
  security_list_ids = [oci_core_security_list.nodes.id]
}
