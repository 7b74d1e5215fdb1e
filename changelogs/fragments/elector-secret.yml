---
breaking_changes:
  - >-
    A ``cloudvip_elector`` whose query has a token, key, secret or password is refused, because ``-v`` and a fact cache show the URL.
    Log in with a client certificate in ``cloudvip_elector_tls``, or name a proxy on the node that adds the secret.
