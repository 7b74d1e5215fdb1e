---
bugfixes:
  - >-
    With Python 3.13 and newer, an authority without a key usage, as ``openssl req -x509`` makes it, is accepted in an
    elector's ``cafile``, in OpenStack's ``cacert`` and in the ``ca_bundle`` for Oracle Cloud.
