---
breaking_changes:
  - "``lab up``, ``make demo`` and ``make bench`` refuse to replace a running lab that has nodes. Run ``lab down`` first. ``make bench`` removes its lab when
    it has finished, and ``make campaign`` uses labs of its own."
  - A run refuses a VIP that is in a node's network configuration, now in every cloud and in plain networks, because that node would boot with the VIP
    while another one serves it. Remove the VIP from the file or profile that the refusal names. No reload is needed.
bugfixes:
  - Terraform refuses to overwrite a ``hosts.yml`` that it has not written.
  - With ``existing_pacemaker``, a run no longer advises ``cloudvip claim`` while the cloud delivers a VIP of that group to another machine.
security_fixes:
  - The tutorial's web server no longer runs as root and serves ``/etc``, the Samba example's guests no longer write as root, and the example of a fence
    device no longer has ``ssl_insecure``. Correct your copies of them.
