terraform {
  required_version = ">= 1.5"

  required_providers {
    oci   = { source = "oracle/oci", version = "~> 8.3" }
    local = { source = "hashicorp/local", version = "~> 2.4" }
  }
}

# It logs in with the profile DEFAULT of ~/.oci/config, as the playbook does.
provider "oci" {
  region = var.region
}
