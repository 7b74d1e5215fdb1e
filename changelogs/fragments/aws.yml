---
major_changes:
  - "``cloudvip_cloud: aws`` moves secondary addresses, routes and Elastic IPs in AWS, with every engine and with fencing. Nodes in two
    zones can be a NAT pair whose connections survive a failover. It has not run in a real account. The controller needs boto3."
