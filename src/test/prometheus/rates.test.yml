# The rules on a rate over five minutes: promtool test rules src/test/prometheus/rates.test.yml
# The cause lasts for 20 minutes in the job "long", and for 30 seconds in the job "short". Both jobs are then idle.
rule_files:
  - ../../../charts/kadmos/files/alerts.yml

evaluation_interval: 15s

tests:
  - name: KadmosWrongSecret fires in time, and only while its cause lasts
    interval: 15s
    input_series:
      - series: kadmos_datagrams_dropped_total{job="long", instance="a", reason="unknown-key"}
        values: 0+15x80 1200+0x120
      - series: kadmos_datagrams_dropped_total{job="short", instance="a", reason="unknown-key"}
        values: 0+15x2 30+0x120
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="KadmosWrongSecret", alertstate="firing"})
        eval_time: 2m
        exp_samples: [{labels: '{job="long"}', value: 1}]
      - expr: count by (job) (ALERTS{alertname="KadmosWrongSecret", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="long"}', value: 1}]
      - expr: count by (job) (ALERTS{alertname="KadmosWrongSecret", alertstate="firing"})
        eval_time: 1290s

  - name: KadmosDatagramsDropped fires in time, and only while its cause lasts
    interval: 15s
    input_series:
      - series: kadmos_datagrams_dropped_total{job="long", instance="a", reason="overload"}
        values: 0+900x80 72000+0x120
      - series: kadmos_datagrams_dropped_total{job="short", instance="a", reason="overload"}
        values: 0+900x2 1800+0x120
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="KadmosDatagramsDropped", alertstate="firing"})
        eval_time: 330s
        exp_samples: [{labels: '{job="long"}', value: 1}]
      - expr: count by (job) (ALERTS{alertname="KadmosDatagramsDropped", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="long"}', value: 1}]
      - expr: count by (job) (ALERTS{alertname="KadmosDatagramsDropped", alertstate="firing"})
        eval_time: 1290s
      - expr: count_over_time(ALERTS{alertname="KadmosDatagramsDropped", alertstate="firing", job="short"}[20m])
        eval_time: 20m

  - name: KadmosEventLoopBusy fires in time, and only while its cause lasts
    interval: 15s
    input_series:
      - series: kadmos_event_loop_busy_seconds_total{job="long", instance="a"}
        values: 0+15x80 1200+0x120
      - series: kadmos_event_loop_busy_seconds_total{job="short", instance="a"}
        values: 0+15x2 30+0x120
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="KadmosEventLoopBusy", alertstate="firing"})
        eval_time: 870s
        exp_samples: [{labels: '{job="long"}', value: 1}]
      - expr: count by (job) (ALERTS{alertname="KadmosEventLoopBusy", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="long"}', value: 1}]
      - expr: count by (job) (ALERTS{alertname="KadmosEventLoopBusy", alertstate="firing"})
        eval_time: 1290s
      - expr: count_over_time(ALERTS{alertname="KadmosEventLoopBusy", alertstate="firing", job="short"}[20m])
        eval_time: 20m

  - name: KadmosFailedOperations fires in time, and only while its cause lasts
    interval: 15s
    input_series:
      - series: kadmos_kv_operations_seconds_count{job="long", instance="a", operation="put", outcome="not-applied"}
        values: 0+100x80 8000+0x120
      - series: kadmos_kv_operations_seconds_count{job="short", instance="a", operation="put", outcome="not-applied"}
        values: 0+100x2 200+0x120
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="KadmosFailedOperations", alertstate="firing"})
        eval_time: 330s
        exp_samples: [{labels: '{job="long"}', value: 1}]
      - expr: count by (job) (ALERTS{alertname="KadmosFailedOperations", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="long"}', value: 1}]
      - expr: count by (job) (ALERTS{alertname="KadmosFailedOperations", alertstate="firing"})
        eval_time: 1290s
      - expr: count_over_time(ALERTS{alertname="KadmosFailedOperations", alertstate="firing", job="short"}[20m])
        eval_time: 20m

  - name: KadmosSlowOperations fires in time, and only while its cause lasts
    interval: 15s
    input_series:
      - series: kadmos_kv_operations_seconds_bucket{job="long", instance="a", operation="put", le="0.5"}
        values: 0+0x80 0+0x120
      - series: kadmos_kv_operations_seconds_bucket{job="long", instance="a", operation="put", le="1.0"}
        values: 0+100x80 8000+0x120
      - series: kadmos_kv_operations_seconds_bucket{job="long", instance="a", operation="put", le="+Inf"}
        values: 0+100x80 8000+0x120
      - series: kadmos_kv_operations_seconds_bucket{job="short", instance="a", operation="put", le="0.5"}
        values: 0+0x2 0+0x120
      - series: kadmos_kv_operations_seconds_bucket{job="short", instance="a", operation="put", le="1.0"}
        values: 0+100x2 200+0x120
      - series: kadmos_kv_operations_seconds_bucket{job="short", instance="a", operation="put", le="+Inf"}
        values: 0+100x2 200+0x120
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="KadmosSlowOperations", alertstate="firing"})
        eval_time: 330s
        exp_samples: [{labels: '{job="long"}', value: 1}]
      - expr: count by (job) (ALERTS{alertname="KadmosSlowOperations", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="long"}', value: 1}]
      - expr: count by (job) (ALERTS{alertname="KadmosSlowOperations", alertstate="firing"})
        eval_time: 1290s
      - expr: count_over_time(ALERTS{alertname="KadmosSlowOperations", alertstate="firing", job="short"}[20m])
        eval_time: 20m

  - name: KadmosSlowDisk fires in time, and only while its cause lasts
    interval: 15s
    input_series:
      - series: kadmos_storage_sync_seconds_bucket{job="long", instance="a", le="0.25"}
        values: 0+0x80 0+0x120
      - series: kadmos_storage_sync_seconds_bucket{job="long", instance="a", le="0.5"}
        values: 0+100x80 8000+0x120
      - series: kadmos_storage_sync_seconds_bucket{job="long", instance="a", le="+Inf"}
        values: 0+100x80 8000+0x120
      - series: kadmos_storage_sync_seconds_bucket{job="short", instance="a", le="0.25"}
        values: 0+0x2 0+0x120
      - series: kadmos_storage_sync_seconds_bucket{job="short", instance="a", le="0.5"}
        values: 0+100x2 200+0x120
      - series: kadmos_storage_sync_seconds_bucket{job="short", instance="a", le="+Inf"}
        values: 0+100x2 200+0x120
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="KadmosSlowDisk", alertstate="firing"})
        eval_time: 630s
        exp_samples: [{labels: '{job="long"}', value: 1}]
      - expr: count by (job) (ALERTS{alertname="KadmosSlowDisk", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="long"}', value: 1}]
      - expr: count by (job) (ALERTS{alertname="KadmosSlowDisk", alertstate="firing"})
        eval_time: 1290s
      - expr: count_over_time(ALERTS{alertname="KadmosSlowDisk", alertstate="firing", job="short"}[20m])
        eval_time: 20m
