<domain type='xen'>
  <name>vm1</name>
  <uuid>00000000-0000-4000-8000-000000000101</uuid>
  <memory unit='MiB'>160</memory>
  <vcpu>1</vcpu>
  <os>
    <type machine='xenpv'>linux</type>
    <kernel>/usr/lib/vmlinux</kernel>
    <initrd>/guest.cpio</initrd>
    <cmdline>console=hvc0 quiet norandmaps mitigations=off init_on_alloc=0 cryptomgr.notests audit=0</cmdline>
  </os>
  <devices>
    <disk type='block' device='disk'>
      <driver name='phy' type='raw'/>
      <source dev='/dev/vms'/>
      <target dev='xvda' bus='xen'/>
    </disk>
  </devices>
</domain>
