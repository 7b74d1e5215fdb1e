locals {
  private_key_file = trimsuffix(abspath(pathexpand(var.ssh_public_key_file)), ".pub")
  hosts_file       = "${path.module}/../../inventory/${var.name}/hosts.yml"
  is_hand_written  = fileexists(local.hosts_file) && !can(regex("(?m)^# Terraform overwrites this file", file(local.hosts_file)))
}

# Terraform deletes a changed file at the start of an apply and writes it at the end, so a failure in between would leave no
# inventory. Therefore it owns only a link to hosts.yml, through which it still notices that the file was edited or deleted.
resource "local_file" "inventory" {
  filename             = "${path.module}/../../inventory/${var.name}/.hosts.link"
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
      is_leaving     = contains(keys(local.leaving_pods), pod)
      destinations   = [for other, cidr in local.wanted_pods : cidr if other != pod && contains(keys(local.wanted_pods), pod)]
    } }
  })

  lifecycle {
    precondition {
      condition     = !local.is_hand_written
      error_message = "name = \"${var.name}\": inventory/${var.name}/hosts.yml was not written by Terraform, and would be overwritten. Choose another name for a new cluster, or move that file out of its directory."
    }
  }

  provisioner "local-exec" {
    working_dir = dirname(self.filename)
    command     = "test -L .hosts.link || { mv -f .hosts.link hosts.yml && ln -s hosts.yml .hosts.link; }"
  }
}

output "next" {
  description = "The command that builds the cluster, from the top of the clone."
  value       = "ansible-playbook site.yml -i inventory/${var.name}"
}
