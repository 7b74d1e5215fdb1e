# SPDX-License-Identifier: GPL-3.0-or-later
"""The XML metadata of the resource agents and the fence agent. It is a separate module, so no takeover loads it."""

# ocf-tester validates against a DTD older than OCF 1.1, so the DOCTYPE declares the newer attributes itself.
VIPS = """<?xml version="1.0"?>
<!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd" [
  <!ATTLIST parameter unique-group CDATA #IMPLIED reloadable (0|1) #IMPLIED>
  <!ATTLIST action name CDATA #REQUIRED>
]>
<resource-agent name="vips" version="{version}">
  <version>1.1</version>
  <longdesc lang="en">
Serves one group of virtual IP addresses on a cloud instance. A start has the cloud deliver every address of the group
to this node and puts the addresses on its interfaces; a stop takes them off the interfaces and never touches the cloud.
The addresses are listed in /etc/cloudvip/config.json.
  </longdesc>
  <shortdesc lang="en">Moves a group of virtual IP addresses in a cloud</shortdesc>
  <parameters>
    <parameter name="group" unique="1" unique-group="group" required="1">
      <longdesc lang="en">The name of the group in /etc/cloudvip/config.json.</longdesc>
      <shortdesc lang="en">VIP group</shortdesc>
      <content type="string"/>
    </parameter>
    <parameter name="revision" unique="0" required="0" reloadable="1">
      <longdesc lang="en">
A fingerprint of the group's addresses. Changing it triggers a reload, which applies added and removed addresses.
Leave it unset in a cluster that you have built yourself.
      </longdesc>
      <shortdesc lang="en">Fingerprint of the group's addresses</shortdesc>
      <content type="string" default=""/>
    </parameter>
  </parameters>
  <actions>
    <action name="start" timeout="60s"/>
    <action name="stop" timeout="20s"/>
    <action name="monitor" timeout="20s" interval="5s" depth="0"/>
    <action name="monitor" timeout="30s" interval="60s" depth="10"/>
    <action name="reload" timeout="60s"/>
    <action name="reload-agent" timeout="60s"/>
    <action name="validate-all" timeout="20s"/>
    <action name="meta-data" timeout="5s"/>
  </actions>
</resource-agent>
"""

UNIT = """<?xml version="1.0"?>
<!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd">
<resource-agent name="unit" version="{version}">
  <version>1.1</version>
  <longdesc lang="en">
Starts and stops a systemd service. Each action returns as soon as systemd has completed it.
  </longdesc>
  <shortdesc lang="en">Runs a systemd service</shortdesc>
  <parameters>
    <parameter name="unit" unique="1" required="1">
      <longdesc lang="en">The name of the service, such as nginx or postgresql@17-main.</longdesc>
      <shortdesc lang="en">systemd service</shortdesc>
      <content type="string"/>
    </parameter>
  </parameters>
  <actions>
    <action name="start" timeout="100s"/>
    <action name="stop" timeout="100s"/>
    <action name="monitor" timeout="30s" interval="10s" depth="0"/>
    <action name="validate-all" timeout="20s"/>
    <action name="meta-data" timeout="5s"/>
  </actions>
</resource-agent>
"""

FENCE = """<?xml version="1.0"?>
<resource-agent name="fence_cloudvip" shortdesc="Fence agent for instances in Oracle Cloud (OCI), OpenStack and AWS">
  <longdesc>
Switches off instances, and reports success only when the cloud says that they are off. In Oracle Cloud, it signs its
requests as the instance on which it runs, which needs the permissions INSTANCE_READ and INSTANCE_POWER_ACTIONS. With
cloudvip_fencing: devices, it runs the fence agents that /etc/cloudvip/fence-devices.json names.
  </longdesc>
  <vendor-url>https://docs.oracle.com/iaas/Content/Compute/Tasks/restartinginstance.htm</vendor-url>
  <parameters>
    <parameter name="action" unique="0" required="1">
      <getopt mixed="-o, --action=[action]"/>
      <content type="string" default="reboot"/>
      <shortdesc lang="en">What to do</shortdesc>
    </parameter>
    <parameter name="plug" unique="0" required="0">
      <getopt mixed="-n, --plug=[id]"/>
      <content type="string"/>
      <shortdesc lang="en">The ID of the instance; pcmk_host_map maps each node to its instance</shortdesc>
    </parameter>
  </parameters>
  <actions>
    <action name="on" automatic="0"/>
    <action name="off"/>
    <action name="reboot"/>
    <action name="status"/>
    <action name="list"/>
    <action name="monitor"/>
    <action name="metadata"/>
    <action name="validate-all"/>
  </actions>
</resource-agent>
"""
