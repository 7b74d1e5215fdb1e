---
security_fixes:
  - A refusal no longer shows the URL of a web hook that stands in the place of a key or a name in ``cloudvip_notify``
    and has no scheme, or a misspelt one.
bugfixes:
  - A list or a mapping as ``cloudvip_cloud`` or ``cloudvip_fencing``, and other values of an unexpected type, are
    refused with the variable's name instead of a traceback.
  - vnic_facts - an answer of the metadata service that breaks off is asked for again, and one of an unexpected form is
    a clear error.
  - packet_filter - saved chains that jump to each other no longer end in a traceback.
  - A damaged ``corosync.conf``, ``keepalived.conf`` or policy of firewalld, and unexpected output of ``systemctl`` or
    ``ip``, no longer end in a traceback.
