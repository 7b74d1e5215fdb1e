---
breaking_changes:
  - In AWS, a run refuses fencing for nodes with an instance store, because a stop erases it. Set
    ``cloudvip_aws_disposable_instance_store`` if its data may be lost.
bugfixes:
  - In AWS, a run refuses fencing for Spot instances that cannot be stopped, and for nodes that would start again without
    a way to EC2. It checks the instances also if it does not write the nodes' policy.
  - In AWS, the nodes may start a fenced node whose disks are encrypted with a customer's key.
