# The playbook attaches the nodes to these subnets, and writes the rules that lead from one POD to the others through its VIP.

locals {
  possible_pods = { for number in range(1, 24) : "pod${number}" => cidrsubnet(local.vcn_cidr, 8, number) }
  wanted_pods   = { for pod, cidr in local.possible_pods : pod => cidr if tonumber(trimprefix(pod, "pod")) <= var.pods }
  # Oracle does not delete a subnet that has private IPs. Such a POD stays, and the inventory has the playbook remove it.
  leaving_pods = {
    for pod, found in data.oci_core_private_ips.unwanted_pod : pod => found.private_ips[*].ip_address if length(found.private_ips) > 0
  }
  pod_cidrs = merge(local.wanted_pods, { for pod in keys(local.leaving_pods) : pod => local.possible_pods[pod] })

  subnet_ids = { for subnet in data.oci_core_subnets.existing.subnets : subnet.display_name => subnet.id... }
}

# Not limited to the VCN, whose OCID the first plan does not know.
data "oci_core_subnets" "existing" {
  compartment_id = var.compartment_id
  state          = "AVAILABLE"
}

data "oci_core_private_ips" "unwanted_pod" {
  for_each = setsubtract(
    [for pod in keys(local.possible_pods) : pod if contains(keys(local.subnet_ids), "${var.name}-${pod}")], keys(local.wanted_pods)
  )
  subnet_id = local.subnet_ids["${var.name}-${each.key}"][0]
}

check "pods_are_removed" {
  assert {
    condition = length(local.leaving_pods) == 0
    error_message = join(" ", [
      join(" ", [for pod, addresses in local.leaving_pods : "The subnet ${var.name}-${pod} stays, because it has the private IPs ${join(", ", addresses)}."]),
      "After this apply, run `ansible-playbook site.yml -i inventory/${var.name}`, which removes the cluster's. Remove your own, and apply again.",
    ])
  }
}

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
  count          = min(length(local.pod_cidrs), 1)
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
      error_message = "A node needs a VNIC for each POD and one more, and has room for as many as it has cores, but at least two. Raise both entries of ocpus to ${var.pods + 1}, which is not free. In a running cluster, apply one entry at a time, and raise pods last."
    }
  }
}
