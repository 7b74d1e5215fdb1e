---
minor_changes:
  - "``inventory/prod`` installs Oracle's CLI, with which root on a node moves a VIP in an emergency."
  - If Oracle's CLI cannot be installed, ``site.yml`` warns, names the way out, and still ends with the cluster's verdict. ``cloudvip_oci_cli`` has no
    effect outside of Oracle Cloud.
