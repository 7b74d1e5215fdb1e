# The playbook attaches the nodes to these subnets, and writes the rules that lead from one POD to the others through its VIP.

resource "oci_core_route_table" "pod" {
  for_each       = local.pod_cidrs
  compartment_id = var.compartment_id
  vcn_id         = oci_core_vcn.this.id
  display_name   = "${var.name}-${each.key}"

  lifecycle {
    ignore_changes = [route_rules]
  }
}

resource "oci_core_security_list" "pods" {
  count          = min(var.pods, 1)
  compartment_id = var.compartment_id
  vcn_id         = oci_core_vcn.this.id
  display_name   = "${var.name}-pods"

  # Stateless, because the VNICs of a new holder know nothing of the connections that the old one has forwarded.
  ingress_security_rules {
    source    = local.vcn_cidr
    protocol  = "all"
    stateless = true
  }

  egress_security_rules {
    destination = local.vcn_cidr
    protocol    = "all"
    stateless   = true
  }
}

resource "oci_core_subnet" "pod" {
  for_each                   = local.pod_cidrs
  compartment_id             = var.compartment_id
  vcn_id                     = oci_core_vcn.this.id
  display_name               = "${var.name}-${each.key}"
  cidr_block                 = each.value
  route_table_id             = oci_core_route_table.pod[each.key].id
  security_list_ids          = oci_core_security_list.pods[*].id
  prohibit_public_ip_on_vnic = true

  lifecycle {
    precondition {
      condition     = var.pods < max(2, min(var.ocpus...))
      error_message = "A node needs a VNIC for each POD and one more, and has room for as many as it has cores, but at least two. Raise both entries of ocpus to ${var.pods + 1}, which is not free. That restarts a node, so in a running cluster apply one entry at a time, and raise pods last."
    }
  }
}
