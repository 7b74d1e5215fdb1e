---
bugfixes:
  - With ``terraform/oci``, a ``destroy`` before the teardown is refused. It deleted the instances, which the teardown needs, and then hung on the subnets.
    An existing state gains this check with the next ``apply``, which changes nothing in the cloud.
