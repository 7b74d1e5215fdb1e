variable "compartment_id" {
  description = "The OCID of the compartment for the network and the instances."
  type        = string

  validation {
    condition     = can(regex("^ocid1[.](compartment|tenancy)[.]", var.compartment_id))
    error_message = "Expected an OCID that begins with ocid1.compartment, or that of the tenancy."
  }
}

variable "ssh_sources" {
  description = "The networks that may log in and ping, such as [\"198.51.100.7/32\"] for the public address of your machine."
  type        = set(string)

  validation {
    condition     = length(var.ssh_sources) > 0 && alltrue([for cidr in var.ssh_sources : can(cidrnetmask(cidr))])
    error_message = "Expected at least one IPv4 network. For a single address, append /32."
  }
}

variable "ssh_public_key_file" {
  description = "The key for the user opc. Its private key lies beside it, or in your SSH agent."
  type        = string
  default     = "~/.ssh/id_ed25519.pub"

  validation {
    condition     = can(regex("^(ssh|ecdsa|sk)-", file(pathexpand(var.ssh_public_key_file))))
    error_message = "Expected a file with a public key, whose name ends with .pub. `ssh-keygen -t ed25519` makes one."
  }
}

variable "pods" {
  description = "How many POD subnets to add. With one or more, the nodes are routers."
  type        = number
  default     = 0

  validation {
    condition     = contains(range(24), var.pods)
    error_message = "Expected a whole number from 0 to 23."
  }
}

variable "name" {
  description = "The name of the cluster and of its inventory."
  type        = string
  default     = "first"

  validation {
    condition     = can(regex("^[a-z][a-z0-9]{0,14}$", var.name)) && !contains(["all", "cloudvip", "lab", "prod", "ungrouped"], var.name)
    error_message = "Expected a small letter and up to 14 more letters or digits, and none of all, cloudvip, lab, prod and ungrouped."
  }
}

variable "region" {
  description = "By default that of ~/.oci/config. Instances are free only in the tenancy's home region."
  type        = string
  default     = null
}

variable "availability_domain" {
  description = "The number of the availability domain. Try another one if Oracle is out of host capacity."
  type        = number
  default     = 1

  validation {
    condition     = contains([1, 2, 3], var.availability_domain)
    error_message = "Expected 1, 2 or 3. Most regions have only the first one."
  }
}

variable "shape" {
  description = "A flexible shape."
  type        = string
  default     = "VM.Standard.A1.Flex"
}

variable "ocpus" {
  description = "The cores of the first and the second node. A change restarts that node, so apply one at a time."
  type        = tuple([number, number])
  default     = [1, 1]
}
