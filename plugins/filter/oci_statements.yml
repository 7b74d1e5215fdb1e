---
DOCUMENTATION:
  name: oci_statements
  version_added: "0.1.0"
  short_description: Write the policy statements that a cluster needs
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input, compartment_id, features, whole_verbs, tag
  options:
    _input:
      description: The OCID of the dynamic group. V(null) in check mode if the group does not exist yet.
      type: str
    compartment_id:
      description: The OCID of the compartment with the VNICs and the private IPs.
      type: str
      required: true
    features:
      description:
        - What the members need to do.
        - V(move) moves private IPs between VNICs, and V(ipv6) moves IPv6 addresses.
        - V(notify) publishes messages to the topics of the compartment.
        - A reserved public IP follows its private IP without another feature.
        - V(fence) stops and starts instances.
      type: list
      elements: str
      choices: [fence, ipv6, move, notify]
      default: [move]
    whole_verbs:
      description:
        - Whether to grant whole verbs, such as C(use private-ips), which also let the members create and delete.
        - Oracle's policy reference says in one place that the single permissions are enough for a move, and does not list
          them in another.
      type: bool
      default: false
    tag:
      description: A defined tag, as C(NAMESPACE.KEY=VALUE). The members may then stop only instances that have it.
      type: str
      default: ""
      version_added: "0.2.0"
