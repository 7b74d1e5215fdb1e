# The teardown needs the nodes, and the cluster's objects keep Oracle from deleting the network. This resource depends on all
# others, so `destroy` starts with it, and deletes nothing if its provisioner fails.
resource "terraform_data" "teardown_first" {
  input = {
    cluster        = var.name
    region         = var.region
    compartment_id = var.compartment_id
    vcn_id         = oci_core_vcn.this.id
    subnet_ids     = concat([oci_core_subnet.nodes.id], values(oci_core_subnet.pod)[*].id)
  }

  depends_on = [local_file.inventory]

  # SSH writes .known_hosts. Without that file, no playbook has reached a node, and Ansible may not even be installed.
  provisioner "local-exec" {
    when        = destroy
    working_dir = "${path.module}/../.."
    environment = { NETWORK = jsonencode(self.input) }
    command     = <<-END
      hosts=inventory/${self.input.cluster}/.known_hosts
      if [ -e "$hosts" ] && ! ansible-playbook terraform/oci/destroy.yml -i localhost, -e "$NETWORK"; then
        echo "If the teardown is done, and Ansible or its cloud login is missing here, delete $hosts to skip this check."
        exit 1
      fi
    END
  }
}
