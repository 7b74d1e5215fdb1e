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
  description = "How many POD subnets to add. With one or more, the nodes are routers. A lower number removes the last ones."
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
  description = "The number of the availability domain, or one for each node, such as [1, 2]. A change replaces the node."
  type        = any
  default     = 1

  validation {
    condition     = can(regex("^[1-3]( [1-3])?$", join(" ", flatten([var.availability_domain]))))
    error_message = "Expected 1, 2 or 3, or a list of two of these. Most regions have only the first one."
  }
}

variable "fault_domains" {
  description = "The fault domains of the first and the second node, such as [1, 2]. By default Oracle chooses, which finds capacity more often. A change restarts the node."
  type        = tuple([number, number])
  default     = null

  validation {
    condition     = var.fault_domains == null || can(regex("^[1-3] [1-3]$", join(" ", var.fault_domains)))
    error_message = "Expected two numbers from 1 to 3."
  }
}

# Without a type, so that -var and TF_VAR_shape take a name without quotes. A list then arrives from there as JSON.
variable "shape" {
  description = "A flexible shape, or a list with one for each node. A change restarts the node."
  default     = "VM.Standard.A1.Flex"

  validation {
    condition     = can(regex("^[\\w.]+( [\\w.]+)?$", join(" ", flatten([try(jsondecode(var.shape), var.shape)]))))
    error_message = "Expected the name of a shape, such as \"VM.Standard.A1.Flex\", or a list of two."
  }
}

variable "ocpus" {
  description = "The cores of the first and the second node. A change restarts the node."
  type        = tuple([number, number])
  default     = [1, 1]
}
