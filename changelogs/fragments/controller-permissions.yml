---
minor_changes:
  - The lab's controller is a user with exactly the documented permissions in each cloud. The administrator is the
    profile ``admin``, and the OpenStack inventory uses the new cloud ``controller``.
  - The manual lists each action that the controller needs in AWS, and ``docs/aws-controller.json`` has them as a policy.
bugfixes:
  - The documented permissions for Oracle Cloud lacked the statements for Terraform, for defined tags, and for reading the
    policies above the compartment.
  - The documented permissions for AWS lacked ``ec2:ReplaceRoute``, without which teardown stops at a brought route.
  - The documented access rules for OpenStack did not permit creating a security group, its rules or a floating IP, and
    matched nothing where Neutron is served below a path such as ``/networking``.
  - A call that the controller may not make names the missing policy statement in Oracle Cloud, and the missing access rule
    in OpenStack.
  - Without ``read instances`` in Oracle Cloud, a run now says that it cannot read a former node. It used to claim that a
    terminated node still existed, and left the source/destination check of a leaving node off without a word.
