<?xml version="1.0"?>
<!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd" [
  <!ATTLIST parameter unique-group CDATA #IMPLIED reloadable (0|1) #IMPLIED>
  <!ATTLIST action name CDATA #REQUIRED>
]>
<resource-agent name="vips" version="0.3.0">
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
A fingerprint of the group's addresses. Changing it has the holder take up an added or removed address by a reload.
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
