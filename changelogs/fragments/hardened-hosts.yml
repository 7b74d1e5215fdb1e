---
minor_changes:
  - >-
    ``cloudvip doctor`` tries the resource agents, the fence agent, the alert, the notifier and the hooks' programs as the users that run them. It
    names fapolicyd if that denies one, with the command that allows it.
  - >-
    With SELinux, ``cloudvip doctor`` names a wrong label that would keep a service from starting, and a missing module ``cloudvip_keepalived``.
  - A bug report has each node's SELinux and FIPS mode, and its recent denials by SELinux and fapolicyd.
bugfixes:
  - >-
    A run refuses a node on which fapolicyd denies cloudvip to Pacemaker's user, to keepalived's checks or to the notifier, and prints rules for all of
    them. The earlier rule left the resource agents denied, so that a new VIP could restart its group.
  - "``cloudvip doctor`` no longer ends with ``Unable to initialize Netlink socket`` for an administrator whom SELinux confines to ``sysadm_t``."
  - A run reloads keepalived after it has installed the SELinux module again.
  - After a relabel of the file system, a teardown restored the user's files with the SELinux type ``var_lib_t``.
