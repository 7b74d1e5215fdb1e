---
cloudvip_quorum_device: witness
cloudvip_fencing: oci
cloudvip_fencing_scope: compartment
cloudvip_vips:
  - {name: certain, address: 10.10.1.60, prefix: 24}
