---
ansible_user: admin                       # needs sudo

cloudvip_cloud: aws
# By default, the controller logs in as the AWS CLI does.
# cloudvip_aws_profile: production

cloudvip_engine: pacemaker                # or keepalived

# An unused address of the nodes' subnet, with the prefix of that subnet. For nodes in
# different zones, take an address outside of the VPC's ranges, with the prefix 32.
cloudvip_vips:
  - name: shop
    address: CHANGE_ME_ADDRESS_OF_SHOP
    prefix: 24
    # public_ip: true                     # an Elastic IP, which follows the VIP
