# Prometheus alert rules for Liveset (core/docs/operate/MONITORING.md). They work whether you scrape all hosts or only one.
# The gauges of planned work leave it out, as the pool's own alerts do. Hosts before version 0.7.0 lack them.
# To test them: promtool test rules alerts-test.yml
groups:
  - name: liveset
    rules:
      # A pool that is down reports nothing, so it is recognized by its earlier samples. The alert lasts for a week.
      # A pool that was turned off may stay down for an hour.
      - alert: LivesetPoolDown
        expr: |
          (max by (pool) (max_over_time(liveset_online[1w])) unless max by (pool) (liveset_online) == 1)
          and (
            count by (pool) (group by (pool, host) (last_over_time(liveset_online[1w])))
            > max by (pool) (last_over_time(liveset_hosts[1w])) / 2
          )
          unless min by (pool) (last_over_time(liveset_planned_pool_off[1h])) == 1
        for: 2m
        annotations:
          summary: "No scraped host of pool {{ $labels.pool }} is online. Its VMs may be down, and nothing restarts them."
          action: "Check the hosts' power, network and storage. On any host that is up, run: liveset status"
      # If few hosts are scraped, their silence says nothing about the rest of the pool.
      - alert: LivesetPoolNotMonitored
        expr: |
          (max by (pool) (max_over_time(liveset_online[1w])) unless max by (pool) (liveset_online) == 1)
          unless (
            count by (pool) (group by (pool, host) (last_over_time(liveset_online[1w])))
            > max by (pool) (last_over_time(liveset_hosts[1w])) / 2
          )
          unless min by (pool) (last_over_time(liveset_planned_pool_off[1h])) == 1
        for: 5m
        annotations:
          summary: "The scraped hosts of pool {{ $labels.pool }} are offline, so the state of the pool is unknown."
          action: "Scrape all hosts of the pool. To check the pool now, run this on another host: liveset status"
      - alert: LivesetHostMissing
        expr: |
          min by (pool) ((liveset_hosts - liveset_hosts_online - (liveset_planned_hosts_out or 0 * liveset_hosts))
            and liveset_online == 1) > 0
        for: 1m
        annotations:
          summary: "{{ $value }} hosts of pool {{ $labels.pool }} have failed, or have been out for more than an hour."
          action: "For the reason, run this on any other host: liveset status"
      # Every host knows whether there is a master. Version 0.1.0 does not report that, so all hosts must deny it.
      - alert: LivesetNoMaster
        expr: |
          max by (pool) (liveset_has_master and liveset_online == 1) == 0
          or (
            max by (pool) (liveset_master) == 0
            and count by (pool) (liveset_online == 1) >= max by (pool) (liveset_hosts_online)
            unless max by (pool) (liveset_has_master) == 1
          )
        for: 1m
        annotations:
          summary: "Pool {{ $labels.pool }} has no master, so it cannot restart VMs."
          action: "Check that the hosts can reach the statefile and each other."
      - alert: LivesetVmDown
        expr: |
          max by (pool) ((liveset_vms{state="waits"} - ignoring (state) (liveset_planned_vms_waiting or 0 * liveset_online))
            and liveset_online == 1) > 0
        for: 2m
        annotations:
          summary: "{{ $value }} VMs of pool {{ $labels.pool }} are down."
          action: "For their names and the reason, run this on any host: liveset status"
      - alert: LivesetOvercommitted
        expr: liveset_failures_tolerated < liveset_failures_to_tolerate unless liveset_planned_shortfall == 1
        for: 5m
        annotations:
          summary: "Pool {{ $labels.pool }} can tolerate {{ $value }} host failures, fewer than its target."
          action: "Stop or unprotect VMs, add memory, or lower the target. 'liveset whatif' shows what helps most."
      - alert: LivesetHaOff
        expr: max by (pool) (liveset_ha_enabled and liveset_online == 1) == 0
        for: 1h
        annotations:
          summary: "HA has been off in pool {{ $labels.pool }} for an hour: no VM is restarted when its host fails."
          action: "When the maintenance is over, run: liveset ha on"
      # Watchdogs are disarmed on purpose while HA is off.
      - alert: LivesetNotArmed
        expr: liveset_online == 1 and liveset_armed == 0 unless liveset_ha_enabled == 0
        for: 5m
        annotations:
          summary: "{{ $labels.host }} has no armed watchdog, so its VMs will not restart elsewhere if it fails."
          action: "Check the host's log, and see WATCHDOG.md in the manual."
      - alert: LivesetWithoutHeartbeatDisk
        expr: max by (pool) (liveset_survival_rule_2) == 1
        annotations:
          summary: "Pool {{ $labels.pool }} has lost its statefile. No VM can start or migrate, and a host failure can now reset the other hosts."
          action: "Restore the storage, and do not shut down any host until then."
      - alert: LivesetSlowHeartbeatDisk
        expr: histogram_quantile(0.999, sum by (pool, host, le) (rate(liveset_statefile_latency_seconds_bucket[10m]))) > 1
        for: 10m
        annotations:
          summary: "One in a thousand reads and writes of the statefile takes {{ $value }} s on {{ $labels.host }}."
          action: "Check the storage. 'liveset timings --measured' shows which timings it allows."
      - alert: LivesetStrangePackets
        expr: sum by (pool, host, reason) (rate(liveset_refused_packets_total{reason!="own_packet"}[10m])) > 1
        for: 10m
        annotations:
          summary: "{{ $labels.host }} rejects {{ $value }} packets a second: {{ $labels.reason }}."
          action: "Find the sender: another pool on the same port, or a host with a different configuration."
