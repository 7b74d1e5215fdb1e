---
security_fixes:
  - >-
    Deleting ``pacemaker_pcs_password`` left pcsd running and the password of ``hacluster`` valid. A run without the variable, a change of the
    engine and a teardown now lock the password, and stop pcsd unless it was in use before cloudvip. This includes a password that an earlier
    release has set. To go on using it, keep the variable.
bugfixes:
  - >-
    A teardown no longer deletes ``/etc/corosync/authkey.new`` in a cluster that has become yours.
