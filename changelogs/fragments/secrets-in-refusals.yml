---
security_fixes:
  - >-
    Refusals no longer show the URL of a web hook, the arguments of a command, or a password, also if it has the wrong form, stands under a
    misspelt name, differs between nodes, or breaks the syntax of ``clouds.yaml`` or of the configuration of OCI.
