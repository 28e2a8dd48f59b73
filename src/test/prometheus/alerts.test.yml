# Unit tests of the shipped rules: promtool test rules src/test/prometheus/alerts.test.yml
rule_files:
  - ../../../charts/kadmos/files/alerts.yml

evaluation_interval: 30s

tests:
  - name: slots without a majority anywhere are critical within a minute
    interval: 30s
    input_series:
      - series: kadmos_slots_without_quorum{job="kadmos", instance="a"}
        values: 0 0 12x10
      - series: kadmos_slots_without_quorum{job="kadmos", instance="b"}
        values: 0 0 12x10
    alert_rule_test:
      - eval_time: 30s
        alertname: KadmosSlotsWithoutQuorum
      - eval_time: 2m
        alertname: KadmosSlotsWithoutQuorum
        exp_alerts:
          - exp_labels: {severity: critical, job: kadmos}
            exp_annotations:
              summary: 'Slots without a quorum, whose keys cannot be read or written: 12.'
              description: Restart the nodes that /cluster/nodes lists as suspect. If their disks are permanently lost, see POST /cluster/recover.
              runbook_url: docs/troubleshooting.md#kadmosslotswithoutquorum

  - name: one node that is cut off does not make slots unavailable, and is named
    interval: 30s
    input_series:
      - series: kadmos_slots_without_quorum{job="kadmos", instance="a"}
        values: 4096x20
      - series: kadmos_slots_without_quorum{job="kadmos", instance="b"}
        values: 0x20
      - series: kadmos_readiness{job="kadmos", instance="a", reason="isolated"}
        values: 1x20
      - series: kadmos_readiness{job="kadmos", instance="a", reason="ready"}
        values: 0x20
      - series: kadmos_readiness{job="kadmos", instance="b", reason="ready"}
        values: 1x20
    alert_rule_test:
      - eval_time: 5m
        alertname: KadmosSlotsWithoutQuorum
      - eval_time: 30s
        alertname: KadmosNodeIsolated
      - eval_time: 2m
        alertname: KadmosNodeIsolated
        exp_alerts:
          - exp_labels: {severity: critical, job: kadmos, instance: a, reason: isolated}
            exp_annotations:
              summary: 'a reaches too few other nodes to serve requests.'
              description: First check that the other nodes are running. If they are, check that UDP traffic passes between them and this node.
              runbook_url: docs/troubleshooting.md#kadmosnodeisolated
      - eval_time: 6m
        alertname: KadmosNodeNotReady
        exp_alerts:
          - exp_labels: {severity: warning, job: kadmos, instance: a, reason: isolated}
            exp_annotations:
              summary: 'a is not ready: isolated.'
              description: The message at /actuator/health/readiness explains what to do.
              runbook_url: docs/troubleshooting.md#kadmosnodenotready

  - name: a link that loses long datagrams
    interval: 30s
    input_series:
      - series: kadmos_narrow_paths{job="kadmos", instance="a"}
        values: 0x2 4x20
      - series: kadmos_narrow_paths{job="kadmos", instance="b"}
        values: 0x2 1x2 0x20
    alert_rule_test:
      - eval_time: 2m
        alertname: KadmosLongDatagramsLost
      - eval_time: 5m
        alertname: KadmosLongDatagramsLost
        exp_alerts:
          - exp_labels: {severity: warning, job: kadmos, instance: a}
            exp_annotations:
              summary: 'The path MTU between a and 4 other nodes is too small.'
              description: Large datagrams are lost, so large values and state transfers stall. Lower kadmos.peer.max-datagram-bytes on every node, or raise the MTU. The readiness message names the other nodes.
              runbook_url: docs/troubleshooting.md#kadmoslongdatagramslost

  - name: unprotected zones and broken links alert, whatever a node that has not joined reports
    interval: 1m
    input_series:
      - series: kadmos_slots_zone_unprotected{job="kadmos", instance="a"}
        values: 2048x40
      - series: kadmos_zones{job="kadmos", instance="a"}
        values: 2x40
      - series: kadmos_slots_zone_unprotected{job="kadmos", instance="b"}
        values: 0x40
      - series: kadmos_zones{job="kadmos", instance="b"}
        values: 0x40
      - series: kadmos_broken_links{job="kadmos", instance="a"}
        values: 2x40
    alert_rule_test:
      - eval_time: 20m
        alertname: KadmosZonesUnprotected
      - eval_time: 35m
        alertname: KadmosZonesUnprotected
        exp_alerts:
          - exp_labels: {severity: warning, job: kadmos}
            exp_annotations:
              summary: 'Slots that could lose their quorum with one zone: 2048.'
              description: There are too few zones, a node has no zone, or placement is not balanced. The member placement.warning of /cluster names the cause.
              runbook_url: docs/troubleshooting.md#kadmoszonesunprotected
      - eval_time: 1m
        alertname: KadmosBrokenLink
      - eval_time: 5m
        alertname: KadmosBrokenLink
        exp_alerts:
          - exp_labels: {severity: warning, job: kadmos}
            exp_annotations:
              summary: 'Pairs of live nodes that cannot reach each other: 2.'
              description: The member brokenLinks of /cluster names the nodes. Check that UDP traffic passes between them in both directions.
              runbook_url: docs/troubleshooting.md#kadmosbrokenlink

  - name: a restart does not alert, a node that stays away does
    interval: 30s
    input_series:
      - series: kadmos_slots_under_replicated{job="kadmos", instance="a"}
        values: 300x4 0x10 300x12
      - series: kadmos_nodes{job="kadmos", instance="a", state="suspect"}
        values: 1x4 0x10 1x12
    alert_rule_test:
      - eval_time: 3m
        alertname: KadmosSlotsUnderReplicated
      - eval_time: 13m
        alertname: KadmosSlotsUnderReplicated
        exp_alerts:
          - exp_labels: {severity: warning, job: kadmos}
            exp_annotations:
              summary: 'Under-replicated slots: 300.'
              description: A node is down, or there are too few nodes. An unresponsive replica is replaced after kadmos.replication.replace-after if another node is available.
              runbook_url: docs/troubleshooting.md#kadmosslotsunderreplicated
      - eval_time: 13m
        alertname: KadmosNodeSilent
        exp_alerts:
          - exp_labels: {severity: warning, job: kadmos}
            exp_annotations:
              summary: 'Nodes that are not responding: 1.'
              description: /cluster/nodes lists them as suspect.
              runbook_url: docs/troubleshooting.md#kadmosnodesilent

  - name: a single foreign datagram is nothing, a node with another secret is
    interval: 30s
    input_series:
      - series: kadmos_datagrams_dropped_total{job="kadmos", instance="a", reason="not-authentic"}
        values: 0 1x20
      - series: kadmos_datagrams_dropped_total{job="kadmos", instance="b", reason="unknown-key"}
        values: 0+15x20
    alert_rule_test:
      - eval_time: 6m
        alertname: KadmosWrongSecret
        exp_alerts:
          - exp_labels: {severity: warning, job: kadmos, instance: b}
            exp_annotations:
              summary: 'b receives datagrams that were encrypted with another secret.'
              description: Check that kadmos.cluster.secret and kadmos.cluster.name are the same on all nodes, and that no other program sends to this port.
              runbook_url: docs/troubleshooting.md#kadmoswrongsecret
      - eval_time: 6m
        alertname: KadmosDatagramsDropped

  - name: a clock that is behind alerts as one that is ahead does
    interval: 30s
    input_series:
      - series: kadmos_clock_skew_seconds{job="kadmos", instance="a"}
        values: -3x20
      - series: kadmos_clock_skew_seconds{job="kadmos", instance="b"}
        values: 0.2x20
    alert_rule_test:
      - eval_time: 5m
        alertname: KadmosClockSkew
        exp_alerts:
          - exp_labels: {severity: warning, job: kadmos, instance: a}
            exp_annotations:
              summary: 'The clock of a differs from the cluster median by 3s.'
              description: Synchronize the clock. Beyond 10 s, the node rejects writes that have a TTL.
              runbook_url: docs/troubleshooting.md#kadmosclockskew

  - name: a disk alerts when it is low, and when it will be full within hours
    interval: 1m
    input_series:
      - series: disk_free_bytes{job="kadmos", instance="low", path="/data"}
        values: 20x80
      - series: disk_total_bytes{job="kadmos", instance="low", path="/data"}
        values: 100x80
      - series: disk_free_bytes{job="kadmos", instance="soon", path="/data"}
        values: 4500-20x80
      - series: disk_total_bytes{job="kadmos", instance="soon", path="/data"}
        values: 10000x80
      - series: disk_free_bytes{job="kadmos", instance="fine", path="/data"}
        values: 4500-1x80
      - series: disk_total_bytes{job="kadmos", instance="fine", path="/data"}
        values: 10000x80
      - series: kadmos_storage_bytes{job="kadmos", instance="low"}
        values: 1x80
      - series: kadmos_storage_bytes{job="kadmos", instance="soon"}
        values: 1x80
      - series: kadmos_storage_bytes{job="kadmos", instance="fine"}
        values: 1x80
      - series: disk_free_bytes{job="shop", instance="another-application", path="/"}
        values: 20x80
      - series: disk_total_bytes{job="shop", instance="another-application", path="/"}
        values: 100x80
      - series: kadmos_storage_full{job="kadmos", instance="full"}
        values: 1x80
      - series: kadmos_storage_stalled{job="kadmos", instance="hung"}
        values: 1x80
      - series: kadmos_readiness{job="kadmos", instance="worn", reason="disk-worn"}
        values: 1x80
    promql_expr_test:
      - expr: count(ALERTS{alertname="KadmosDiskFilling", alertstate="firing"}) by (instance)
        eval_time: 70m
        exp_samples:
          - labels: '{instance="low"}'
            value: 1
          - labels: '{instance="soon"}'
            value: 1
    alert_rule_test:
      - eval_time: 5m
        alertname: KadmosDiskFull
        exp_alerts:
          - exp_labels: {severity: critical, job: kadmos, instance: full}
            exp_annotations:
              summary: 'The volume of full is above its high watermark, so writes that need more space are rejected.'
              description: Enlarge the volume, add nodes or delete keys. The node recovers automatically.
              runbook_url: docs/troubleshooting.md#kadmosdiskfull
      - eval_time: 5m
        alertname: KadmosDiskStalled
        exp_alerts:
          - exp_labels: {severity: critical, job: kadmos, instance: hung}
            exp_annotations:
              summary: 'The disk of hung is stalled: operations neither complete nor fail.'
              description: Check the volume and the system log. Other nodes take over the slots after kadmos.replication.replace-after.
              runbook_url: docs/troubleshooting.md#kadmosdiskstalled
      - eval_time: 5m
        alertname: KadmosDiskWorn
        exp_alerts:
          - exp_labels: {severity: critical, job: kadmos, instance: worn, reason: disk-worn}
            exp_annotations:
              summary: 'The disk of worn has persistent read errors.'
              description: Other nodes take over its slots after kadmos.replication.replace-after. Then replace the volume, and start the node with an empty data directory.
              runbook_url: docs/troubleshooting.md#kadmosdiskworn

  - name: a stalled background task alerts
    interval: 1m
    input_series:
      - series: kadmos_background_stalled{job="kadmos", instance="a", task="compaction"}
        values: 1x10
      - series: kadmos_background_stalled{job="kadmos", instance="a", task="expiry"}
        values: 0x10
    alert_rule_test:
      - eval_time: 5m
        alertname: KadmosBackgroundStalled
        exp_alerts:
          - exp_labels: {severity: warning, job: kadmos, instance: a, task: compaction}
            exp_annotations:
              summary: 'The task compaction of a makes no progress.'
              description: Disk space is not freed, or corrupt data is not repaired. Check that all nodes are up, and read the log of this node.
              runbook_url: docs/troubleshooting.md#kadmosbackgroundstalled

  - name: an event loop that stays busy alerts, and a peak or a moderate load does not
    interval: 1m
    input_series:
      - series: kadmos_event_loop_busy_seconds_total{job="kadmos", instance="a"}
        values: 0+54x20
      - series: kadmos_event_loop_busy_seconds_total{job="kadmos", instance="b"}
        values: 0+42x20
      - series: kadmos_event_loop_busy_seconds_total{job="kadmos", instance="c"}
        values: 0+0x12 60+60x7
    alert_rule_test:
      - eval_time: 20m
        alertname: KadmosEventLoopBusy
        exp_alerts:
          - exp_labels: {severity: warning, job: kadmos, instance: a}
            exp_annotations:
              summary: 'The event loop of a is busy more than 80% of the time.'
              description: Requests will soon queue. If the node has idle cores, more cores do not help, so add nodes.
              runbook_url: docs/troubleshooting.md#kadmoseventloopbusy

  - name: a nearly full quota and differing policies alert, and a full cache does not
    interval: 1m
    input_series:
      - series: kadmos_prefix_bytes{job="kadmos", instance="a", prefix="q/"}
        values: 95x15
      - series: kadmos_prefix_limit_bytes{job="kadmos", instance="a", prefix="q/", kind="quota"}
        values: 100x15
      - series: kadmos_prefix_bytes{job="kadmos", instance="a", prefix="c/"}
        values: 99x15
      - series: kadmos_prefix_limit_bytes{job="kadmos", instance="a", prefix="c/", kind="cache"}
        values: 100x15
      - series: kadmos_policies_differing_nodes{job="kadmos", instance="a"}
        values: 1x15
    alert_rule_test:
      - eval_time: 12m
        alertname: KadmosQuotaNearlyFull
        exp_alerts:
          - exp_labels: {severity: warning, job: kadmos, prefix: q/}
            exp_annotations:
              summary: The prefix q/ uses more than 90% of its quota.
              description: Writes that grow the prefix will get 507. Delete keys, or raise the quota.
              runbook_url: docs/troubleshooting.md#kadmosquotanearlyfull
      - eval_time: 12m
        alertname: KadmosPoliciesDiffer
        exp_alerts:
          - exp_labels: {severity: warning, job: kadmos}
            exp_annotations:
              summary: The nodes have different prefix policies, or an invalid file.
              description: The intended policies are not in force everywhere. Give all nodes the same valid file.
              runbook_url: docs/troubleshooting.md#kadmospoliciesdiffer

  - name: slow operations and slow disks alert by their 99th percentile
    interval: 30s
    input_series:
      - series: kadmos_kv_operations_seconds_bucket{job="kadmos", instance="a", operation="put", outcome="written", le="0.5"}
        values: 0+90x40
      - series: kadmos_kv_operations_seconds_bucket{job="kadmos", instance="a", operation="put", outcome="written", le="1.0"}
        values: 0+100x40
      - series: kadmos_kv_operations_seconds_bucket{job="kadmos", instance="a", operation="put", outcome="written", le="+Inf"}
        values: 0+100x40
      - series: kadmos_kv_operations_seconds_bucket{job="kadmos", instance="a", operation="get", outcome="found", le="0.5"}
        values: 0+100x40
      - series: kadmos_kv_operations_seconds_bucket{job="kadmos", instance="a", operation="get", outcome="found", le="+Inf"}
        values: 0+100x40
      - series: kadmos_storage_sync_seconds_bucket{job="kadmos", instance="a", le="0.25"}
        values: 0+50x40
      - series: kadmos_storage_sync_seconds_bucket{job="kadmos", instance="a", le="0.5"}
        values: 0+100x40
      - series: kadmos_storage_sync_seconds_bucket{job="kadmos", instance="a", le="+Inf"}
        values: 0+100x40
    promql_expr_test:
      - expr: count(ALERTS{alertname="KadmosSlowOperations", alertstate="firing"}) by (operation)
        eval_time: 15m
        exp_samples:
          - labels: '{operation="put"}'
            value: 1
      - expr: count(ALERTS{alertname="KadmosSlowDisk", alertstate="firing"}) by (instance)
        eval_time: 15m
        exp_samples:
          - labels: '{instance="a"}'
            value: 1

  - name: operations without a good outcome alert from one percent on
    interval: 30s
    input_series:
      - series: kadmos_kv_operations_seconds_count{job="kadmos", instance="a", operation="put", outcome="unknown"}
        values: 0+2x40
      - series: kadmos_kv_operations_seconds_count{job="kadmos", instance="a", operation="put", outcome="written"}
        values: 0+98x40
    alert_rule_test:
      - eval_time: 15m
        alertname: KadmosFailedOperations
        exp_alerts:
          - exp_labels: {severity: critical, job: kadmos}
            exp_annotations:
              summary: '2% of all operations fail or have an unknown outcome.'
              description: The 503 and 520 responses state the cause.
              runbook_url: docs/troubleshooting.md#kadmosfailedoperations

  - name: overload, damage, rollbacks and bugs are told
    interval: 30s
    input_series:
      - series: kadmos_datagrams_dropped_total{job="kadmos", instance="a", reason="overload"}
        values: 0+60x40
      - series: kadmos_storage_damaged_records_total{job="kadmos", instance="a"}
        values: 0 1x40
      - series: kadmos_readiness{job="kadmos", instance="a", reason="rolled-back"}
        values: 1x40
      - series: kadmos_readiness{job="kadmos", instance="b", reason="duplicate-disk"}
        values: 1x40
      - series: kadmos_bugs_total{job="kadmos", instance="a"}
        values: 0 2x40
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"}) by (alertname)
        eval_time: 10m
        exp_samples:
          - labels: '{alertname="KadmosDatagramsDropped"}'
            value: 1
          - labels: '{alertname="KadmosDamagedRecords"}'
            value: 1
          - labels: '{alertname="KadmosDiskRolledBack"}'
            value: 1
          - labels: '{alertname="KadmosDiskCopied"}'
            value: 1
          - labels: '{alertname="KadmosNodeNotReady"}'
            value: 2
          - labels: '{alertname="KadmosBug"}'
            value: 1

  - name: a healthy cluster is silent
    interval: 30s
    input_series:
      - series: kadmos_slots_without_quorum{job="kadmos", instance="a"}
        values: 0x40
      - series: kadmos_slots_under_replicated{job="kadmos", instance="a"}
        values: 0x40
      - series: kadmos_readiness{job="kadmos", instance="a", reason="ready"}
        values: 1x40
      - series: kadmos_readiness{job="kadmos", instance="a", reason="isolated"}
        values: 0x40
      - series: kadmos_nodes{job="kadmos", instance="a", state="active"}
        values: 5x40
      - series: kadmos_nodes{job="kadmos", instance="a", state="suspect"}
        values: 0x40
      - series: kadmos_narrow_paths{job="kadmos", instance="a"}
        values: 0x40
      - series: kadmos_clock_skew_seconds{job="kadmos", instance="a"}
        values: 0.01x40
      - series: kadmos_storage_full{job="kadmos", instance="a"}
        values: 0x40
      - series: kadmos_storage_stalled{job="kadmos", instance="a"}
        values: 0x40
      - series: kadmos_kv_operations_seconds_count{job="kadmos", instance="a", operation="put", outcome="written"}
        values: 0+98x40
      - series: kadmos_datagrams_dropped_total{job="kadmos", instance="a", reason="overload"}
        values: 3x40
    promql_expr_test:
      - expr: count(ALERTS)
        eval_time: 15m
        exp_samples: []

  - name: a cluster is down if its targets fail or vanish, and other applications are ignored
    interval: 1m
    input_series:
      - series: kadmos_readiness{job="store", namespace="vanished", instance="a", reason="ready"}
        values: 1x10 stale
      - series: up{job="prod/kadmos", namespace="never-started", instance="a"}
        values: 0x60
      - series: up{job="kadmos-headless", namespace="one-left", instance="a"}
        values: 0x60
      - series: kadmos_readiness{job="kadmos-headless", namespace="one-left", instance="b", reason="ready"}
        values: 0x60
      - series: up{job="shop", namespace="shop", instance="a"}
        values: 0x60
    promql_expr_test:
      - expr: count by (namespace) (ALERTS{alertname="KadmosClusterDown", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - labels: '{namespace="vanished"}'
            value: 1
          - labels: '{namespace="never-started"}'
            value: 1

  # Hourly CronJobs. The one in the namespace "fine" fails every other run.
  - name: backups alert after two periods without a success
    interval: 5m
    input_series:
      - series: kube_cronjob_status_last_schedule_time{namespace="fine", cronjob="kadmos-backup"}
        values: &last 0x11 3600x11 7200x11 10800x11
      - series: kube_cronjob_next_schedule_time{namespace="fine", cronjob="kadmos-backup"}
        values: &next 3600x11 7200x11 10800x11 14400x11
      - series: kube_cronjob_status_last_successful_time{namespace="fine", cronjob="kadmos-backup"}
        values: 0x23 7200x23
      - series: kube_cronjob_created{namespace="fine", cronjob="kadmos-backup"}
        values: 0x47
      - series: kube_cronjob_status_last_schedule_time{namespace="failing", cronjob="kadmos-backup"}
        values: *last
      - series: kube_cronjob_next_schedule_time{namespace="failing", cronjob="kadmos-backup"}
        values: *next
      - series: kube_cronjob_status_last_successful_time{namespace="failing", cronjob="kadmos-backup"}
        values: 0x47
      - series: kube_cronjob_status_last_schedule_time{namespace="never", cronjob="kadmos-backup"}
        values: *last
      - series: kube_cronjob_next_schedule_time{namespace="never", cronjob="kadmos-backup"}
        values: *next
      - series: kube_cronjob_created{namespace="never", cronjob="kadmos-backup"}
        values: 0x47
      - series: kube_cronjob_status_last_schedule_time{namespace="shop", cronjob="shop-backup"}
        values: *last
      - series: kube_cronjob_next_schedule_time{namespace="shop", cronjob="shop-backup"}
        values: *next
      - series: kube_cronjob_created{namespace="shop", cronjob="shop-backup"}
        values: 0x47
    promql_expr_test:
      - expr: ALERTS{alertname="KadmosBackupMissing"}
        eval_time: 119m
      - expr: count by (namespace) (ALERTS{alertname="KadmosBackupMissing", alertstate="firing"})
        eval_time: 135m
        exp_samples:
          - labels: '{namespace="failing"}'
            value: 1
          - labels: '{namespace="never"}'
            value: 1

  - name: authentication and the audit log
    interval: 1m
    input_series:
      - series: kadmos_audit_dropped_total{job="kadmos", instance="a"}
        values: 0+1x30
      - series: kadmos_audit_dropped_total{job="kadmos", instance="b"}
        values: 0x30
      - series: kadmos_auth_failing_issuers{job="kadmos", instance="a"}
        values: 1x30
      - series: kadmos_auth_failing_issuers{job="kadmos", instance="b"}
        values: 0x30
      - series: kadmos_auth_file_invalid{job="kadmos", instance="a"}
        values: 1x30
      - series: kadmos_auth_file_invalid{job="kadmos", instance="b"}
        values: 0x30
      - series: kadmos_auth_next_token_expiry_timestamp_seconds{job="kadmos", instance="a"}
        values: 500000x30
      - series: kadmos_auth_next_token_expiry_timestamp_seconds{job="kadmos", instance="b"}
        values: 700000x30
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="KadmosAuditLinesDropped", alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - labels: '{instance="a"}'
            value: 1
      - expr: count by (instance) (ALERTS{alertname="KadmosIssuerUnavailable", alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - labels: '{instance="a"}'
            value: 1
      - expr: count by (instance) (ALERTS{alertname="KadmosTokensFileInvalid", alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - labels: '{instance="a"}'
            value: 1
      - expr: count by (instance) (ALERTS{alertname="KadmosTokenExpiresSoon", alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - labels: '{instance="a"}'
            value: 1

  - name: different tokens files alert after a rollout, and only the certificates of nodes alert
    interval: 1m
    input_series:
      - series: kadmos_auth_file_hash{job="kadmos", namespace="forgotten", instance="a"}
        values: 1x30
      - series: kadmos_auth_file_hash{job="kadmos", namespace="forgotten", instance="b"}
        values: 2x30
      - series: kadmos_auth_file_hash{job="kadmos", namespace="rolling", instance="a"}
        values: 3x5 4x24
      - series: kadmos_auth_file_hash{job="kadmos", namespace="rolling", instance="b"}
        values: 3x18 4x11
      - series: kadmos_node_info{job="kadmos", instance="a"}
        values: 1x30
      - series: kadmos_node_info{job="kadmos", instance="b"}
        values: 1x30
      - series: ssl_chain_expiry_seconds{job="kadmos", instance="a", source="keystore"}
        values: 1000000x30
      - series: ssl_chain_expiry_seconds{job="kadmos", instance="b", source="keystore"}
        values: 2000000x30
      - series: ssl_chain_expiry_seconds{job="kadmos", instance="b", source="truststore"}
        values: 0x30
      - series: ssl_chain_expiry_seconds{job="shop", instance="c", source="keystore"}
        values: 0x30
    promql_expr_test:
      - expr: count by (namespace) (max_over_time(ALERTS{alertname="KadmosTokensFilesDiffer", alertstate="firing"}[30m]))
        eval_time: 30m
        exp_samples:
          - labels: '{namespace="forgotten"}'
            value: 1
      - expr: count by (instance) (ALERTS{alertname="KadmosCertificateExpiresSoon", alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - labels: '{instance="a"}'
            value: 1

  - name: a burst of refused watchers is reported, and a few refusals are not
    interval: 1m
    input_series:
      - series: kadmos_client_refusals_total{job="kadmos", instance="a", reason="not-applied"}
        values: 0 0 222x20
      - series: kadmos_client_refusals_total{job="kadmos", instance="b", reason="not-applied"}
        values: 0 0 5x20
    alert_rule_test:
      - eval_time: 1m
        alertname: KadmosClientsRefused
      - eval_time: 5m
        alertname: KadmosClientsRefused
        exp_alerts:
          - exp_labels: {severity: warning, job: kadmos, instance: a, reason: not-applied}
            exp_annotations:
              summary: 'a is refusing clients: not-applied.'
              description: The node has reached a limit, or cannot serve requests. For the reason not-applied, search its log for "request failed".
              runbook_url: docs/troubleshooting.md#kadmosclientsrefused
      - eval_time: 15m
        alertname: KadmosClientsRefused

  - name: one write that a quota refuses is reported for ten minutes
    interval: 1m
    input_series:
      - series: kadmos_quota_rejections_total{job="kadmos", instance="a", prefix="maven/"}
        values: 0 0 1x20
    alert_rule_test:
      - eval_time: 1m
        alertname: KadmosQuotaRefusing
      - eval_time: 3m
        alertname: KadmosQuotaRefusing
        exp_alerts:
          - exp_labels: {severity: warning, job: kadmos, prefix: maven/}
            exp_annotations:
              summary: The quota of maven/ has refused a write.
              description: A client has received 507 within the last ten minutes. Delete keys, or raise the quota.
              runbook_url: docs/troubleshooting.md#kadmosquotarefusing
      - eval_time: 15m
        alertname: KadmosQuotaRefusing
