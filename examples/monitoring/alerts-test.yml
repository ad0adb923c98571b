# promtool test rules alerts-test.yml
rule_files: [alerts.yml]
tests:
  - name: all hosts stop answering
    interval: 1m
    input_series:
      - {series: 'liveset_online{pool="p",host="a"}', values: '1x4 stale'}
      - {series: 'liveset_hosts{pool="p",host="a"}', values: '2x4 stale'}
      - {series: 'liveset_hosts_online{pool="p",host="a"}', values: '2x4 stale'}
      - {series: 'liveset_master{pool="p",host="a"}', values: '1x4 stale'}
      - {series: 'liveset_has_master{pool="p",host="a"}', values: '1x4 stale'}
      - {series: 'liveset_online{pool="p",host="b"}', values: '1x4 stale'}
      - {series: 'liveset_hosts{pool="p",host="b"}', values: '2x4 stale'}
      - {series: 'liveset_hosts_online{pool="p",host="b"}', values: '2x4 stale'}
      - {series: 'liveset_master{pool="p",host="b"}', values: '0x4 stale'}
      - {series: 'liveset_has_master{pool="p",host="b"}', values: '1x4 stale'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="LivesetPoolDown"}', value: 1}]
  - name: all hosts answer, but are offline
    interval: 1m
    input_series:
      - {series: 'liveset_online{pool="p",host="a"}', values: '1x4 0x25'}
      - {series: 'liveset_hosts{pool="p",host="a"}', values: '2x4 stale'}
      - {series: 'liveset_hosts_online{pool="p",host="a"}', values: '2x4 stale'}
      - {series: 'liveset_master{pool="p",host="a"}', values: '1x4 stale'}
      - {series: 'liveset_has_master{pool="p",host="a"}', values: '1x4 stale'}
      - {series: 'liveset_online{pool="p",host="b"}', values: '1x4 0x25'}
      - {series: 'liveset_hosts{pool="p",host="b"}', values: '2x4 stale'}
      - {series: 'liveset_hosts_online{pool="p",host="b"}', values: '2x4 stale'}
      - {series: 'liveset_master{pool="p",host="b"}', values: '0x4 stale'}
      - {series: 'liveset_has_master{pool="p",host="b"}', values: '1x4 stale'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="LivesetPoolDown"}', value: 1}]
  - name: the only scraped host is not the master
    interval: 1m
    input_series:
      - {series: 'liveset_online{pool="p",host="b"}', values: '1x30'}
      - {series: 'liveset_hosts{pool="p",host="b"}', values: '3x30'}
      - {series: 'liveset_hosts_online{pool="p",host="b"}', values: '3x30'}
      - {series: 'liveset_master{pool="p",host="b"}', values: '0x30'}
      - {series: 'liveset_has_master{pool="p",host="b"}', values: '1x30'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: []
  - name: the only scraped host is not the master, and runs version 0.1.0
    interval: 1m
    input_series:
      - {series: 'liveset_online{pool="p",host="b"}', values: '1x30'}
      - {series: 'liveset_hosts{pool="p",host="b"}', values: '3x30'}
      - {series: 'liveset_hosts_online{pool="p",host="b"}', values: '3x30'}
      - {series: 'liveset_master{pool="p",host="b"}', values: '0x30'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: []
  - name: the only scraped host stops answering
    interval: 1m
    input_series:
      - {series: 'liveset_online{pool="p",host="b"}', values: '1x4 stale'}
      - {series: 'liveset_hosts{pool="p",host="b"}', values: '3x4 stale'}
      - {series: 'liveset_hosts_online{pool="p",host="b"}', values: '3x4 stale'}
      - {series: 'liveset_master{pool="p",host="b"}', values: '0x4 stale'}
      - {series: 'liveset_has_master{pool="p",host="b"}', values: '1x4 stale'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="LivesetPoolNotMonitored"}', value: 1}]
  - name: the only scraped host sees no master
    interval: 1m
    input_series:
      - {series: 'liveset_online{pool="p",host="b"}', values: '1x30'}
      - {series: 'liveset_hosts{pool="p",host="b"}', values: '3x30'}
      - {series: 'liveset_hosts_online{pool="p",host="b"}', values: '3x30'}
      - {series: 'liveset_master{pool="p",host="b"}', values: '0x30'}
      - {series: 'liveset_has_master{pool="p",host="b"}', values: '0x30'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="LivesetNoMaster"}', value: 1}]
  - name: all hosts run version 0.1.0, and none is the master
    interval: 1m
    input_series:
      - {series: 'liveset_online{pool="p",host="a"}', values: '1x30'}
      - {series: 'liveset_hosts{pool="p",host="a"}', values: '2x30'}
      - {series: 'liveset_hosts_online{pool="p",host="a"}', values: '2x30'}
      - {series: 'liveset_master{pool="p",host="a"}', values: '0x30'}
      - {series: 'liveset_online{pool="p",host="b"}', values: '1x30'}
      - {series: 'liveset_hosts{pool="p",host="b"}', values: '2x30'}
      - {series: 'liveset_hosts_online{pool="p",host="b"}', values: '2x30'}
      - {series: 'liveset_master{pool="p",host="b"}', values: '0x30'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="LivesetNoMaster"}', value: 1}]
  - name: a maintenance pages only after an hour
    interval: 1m
    input_series:
      - {series: 'liveset_online{pool="p",host="a"}', values: '1x80'}
      - {series: 'liveset_hosts{pool="p",host="a"}', values: '2x80'}
      - {series: 'liveset_hosts_online{pool="p",host="a"}', values: '1x80'}
      - {series: 'liveset_planned_hosts_out{pool="p",host="a"}', values: '1x59 0x20'}
      - {series: 'liveset_failures_tolerated{pool="p",host="a"}', values: '0x80'}
      - {series: 'liveset_failures_to_tolerate{pool="p",host="a"}', values: '1x80'}
      - {series: 'liveset_planned_shortfall{pool="p",host="a"}', values: '1x59 0x20'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 59m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 70m
        exp_samples:
          - {labels: '{alertname="LivesetHostMissing"}', value: 1}
          - {labels: '{alertname="LivesetOvercommitted"}', value: 1}
  - name: a host fails while another is in maintenance
    interval: 1m
    input_series:
      - {series: 'liveset_online{pool="p",host="a"}', values: '1x10'}
      - {series: 'liveset_hosts{pool="p",host="a"}', values: '4x10'}
      - {series: 'liveset_hosts_online{pool="p",host="a"}', values: '3x4 2x5'}
      - {series: 'liveset_planned_hosts_out{pool="p",host="a"}', values: '1x10'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="LivesetHostMissing"}', value: 1}
  - name: one VM waits for its start group, and then another fails
    interval: 1m
    input_series:
      - {series: 'liveset_online{pool="p",host="a"}', values: '1x20'}
      - {series: 'liveset_vms{pool="p",host="a",state="waits"}', values: '1x9 2x10'}
      - {series: 'liveset_planned_vms_waiting{pool="p",host="a"}', values: '1x20'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 13m
        exp_samples:
          - {labels: '{alertname="LivesetVmDown"}', value: 1}
  - name: a host of version 0.6.0 knows no planned work
    interval: 1m
    input_series:
      - {series: 'liveset_online{pool="p",host="a"}', values: '1x10'}
      - {series: 'liveset_hosts{pool="p",host="a"}', values: '2x10'}
      - {series: 'liveset_hosts_online{pool="p",host="a"}', values: '1x10'}
      - {series: 'liveset_vms{pool="p",host="a",state="waits"}', values: '1x10'}
      - {series: 'liveset_failures_tolerated{pool="p",host="a"}', values: '0x10'}
      - {series: 'liveset_failures_to_tolerate{pool="p",host="a"}', values: '1x10'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="LivesetHostMissing"}', value: 1}
          - {labels: '{alertname="LivesetVmDown"}', value: 1}
          - {labels: '{alertname="LivesetOvercommitted"}', value: 1}
  - name: a pool that was turned off pages only after an hour
    interval: 1m
    input_series:
      - {series: 'liveset_online{pool="p",host="a"}', values: '1x4 stale'}
      - {series: 'liveset_hosts{pool="p",host="a"}', values: '1x4 stale'}
      - {series: 'liveset_planned_pool_off{pool="p",host="a"}', values: '0x2 1x1 stale'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 70m
        exp_samples:
          - {labels: '{alertname="LivesetPoolDown"}', value: 1}
  - name: a pool that was turned on again, and then fails
    interval: 1m
    input_series:
      - {series: 'liveset_online{pool="p",host="a"}', values: '1x4 stale'}
      - {series: 'liveset_hosts{pool="p",host="a"}', values: '1x4 stale'}
      - {series: 'liveset_planned_pool_off{pool="p",host="a"}', values: '1x2 0x1 stale'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="LivesetPoolDown"}', value: 1}
