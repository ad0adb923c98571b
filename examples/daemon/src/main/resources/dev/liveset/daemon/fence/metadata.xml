<?xml version="1.0" ?>
<resource-agent name="fence_liveset" shortdesc="Fence agent for hosts of a Liveset pool">
  <longdesc>fence_liveset asks a Liveset pool whether a host has been reset by its watchdog. It cannot switch a host off. The actions off and reboot succeed only when the pool has proof, and fail for a host that stays alive. The action on succeeds when the host is a member of the pool.</longdesc>
  <vendor-url/>
  <parameters>
    <parameter name="action" unique="0" required="1">
      <getopt mixed="-o, --action=[action]"/>
      <content type="string" default="reboot"/>
      <shortdesc lang="en">Fencing action</shortdesc>
    </parameter>
    <parameter name="plug" unique="0" required="0" obsoletes="port">
      <getopt mixed="-n, --plug=[host]"/>
      <content type="string"/>
      <shortdesc lang="en">Name or id of the host in the pool</shortdesc>
    </parameter>
    <parameter name="port" unique="0" required="0" deprecated="1">
      <getopt mixed="-n, --plug=[host]"/>
      <content type="string"/>
      <shortdesc lang="en">Name or id of the host in the pool</shortdesc>
    </parameter>
    <parameter name="config" unique="0" required="0">
      <getopt mixed="--config=[file]"/>
      <content type="string" default="/etc/liveset.conf"/>
      <shortdesc lang="en">File with the name of the pool and the addresses of its hosts</shortdesc>
    </parameter>
    <parameter name="key_file" unique="0" required="0">
      <getopt mixed="--key-file=[file]"/>
      <content type="string"/>
      <shortdesc lang="en">File with the keys of the pool, instead of the one that config names</shortdesc>
    </parameter>
    <parameter name="power_timeout" unique="0" required="0">
      <getopt mixed="--power-timeout=[seconds]"/>
      <content type="second" default="50"/>
      <shortdesc lang="en">How long to wait for the proof; 0, the default under Pacemaker, means no limit</shortdesc>
    </parameter>
  </parameters>
  <actions>
    <action name="on" on_target="1" automatic="1"/>
    <action name="off"/>
    <action name="reboot"/>
    <action name="status"/>
    <action name="list"/>
    <action name="list-status"/>
    <action name="monitor"/>
    <action name="metadata"/>
    <action name="validate-all"/>
  </actions>
</resource-agent>
