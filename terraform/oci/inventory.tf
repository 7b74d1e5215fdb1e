locals {
  private_key_file = trimsuffix(abspath(pathexpand(var.ssh_public_key_file)), ".pub")
}

resource "local_file" "inventory" {
  filename             = "${path.module}/../../inventory/${var.name}/hosts.yml"
  file_permission      = "0644"
  directory_permission = "0755"
  content = templatefile("${path.module}/hosts.yml.tftpl", {
    name             = var.name
    nodes            = { for node in oci_core_instance.node : node.display_name => node.public_ip }
    private_key_file = fileexists(local.private_key_file) ? local.private_key_file : null
    vip              = cidrhost(local.node_cidr, 50)
    pods = { for pod, subnet in oci_core_subnet.pod : pod => {
      vip            = cidrhost(subnet.cidr_block, 50)
      subnet_id      = subnet.id
      route_table_id = subnet.route_table_id
      destinations   = [for other, cidr in local.pod_cidrs : cidr if other != pod]
    } }
  })
}

output "next" {
  description = "The command that builds the cluster, from the top of the clone."
  value       = "ansible-playbook site.yml -i inventory/${var.name}"
}
