<?xml version="1.0" encoding="UTF-8"?>
<ha_liveset_info version="1.0">
  <status>Starting</status>
  <localhost>
    <HostID>10000000-1111-4222-8333-444444444400</HostID>
    <HostIndex>0</HostIndex>
  </localhost>
  <refused_by_local_host>
    <packets_STALE>0</packets_STALE>
    <sections_OLDER>0</sections_OLDER>
    <sections_OLDER_GLOBAL>0</sections_OLDER_GLOBAL>
  </refused_by_local_host>
</ha_liveset_info>
