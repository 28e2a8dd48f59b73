# Prometheus alerting rules for Kadmos. Investigate a warning within a day, and a critical alert immediately.
# Each runbook_url is relative to the repository; the chart value metrics.prometheusRule.runbookBaseUrl replaces "docs".
# The labels cluster, job and namespace identify a Kadmos cluster. Series need not have cluster or namespace.
# A rate over five minutes stays high after its cause has ended, so such a rule is silent if the last minute was healthy
# or idle. With "unless", it still fires if Prometheus scrapes too rarely to judge one minute.
groups:
  - name: kadmos-data
    rules:
      - alert: KadmosSlotsWithoutQuorum
        # The minimum over all nodes: a single isolated node reports more, and has its own alert.
        expr: min by (cluster, job, namespace) (kadmos_slots_without_quorum) > 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: 'Slots without a quorum, whose keys cannot be read or written: {{ $value }}.'
          description: Restart the nodes that /cluster/nodes lists as suspect. If their disks are permanently lost, see POST /cluster/recover.
          runbook_url: docs/troubleshooting.md#kadmosslotswithoutquorum
      - alert: KadmosSlotsUnderReplicated
        expr: max by (cluster, job, namespace) (kadmos_slots_under_replicated) > 0
        # Longer than a node restart.
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Under-replicated slots: {{ $value }}.'
          description: A node is down, or there are too few nodes. An unresponsive replica is replaced after kadmos.replication.replace-after if another node is available.
          runbook_url: docs/troubleshooting.md#kadmosslotsunderreplicated
      - alert: KadmosZonesUnprotected
        expr: min by (cluster, job, namespace) (kadmos_slots_zone_unprotected and kadmos_zones > 0) > 0
        # Longer than it usually takes to move the slots.
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: 'Slots that could lose their quorum with one zone: {{ $value }}.'
          description: There are too few zones, a node has no zone, or placement is not balanced. The member placement.warning of /cluster names the cause.
          runbook_url: docs/troubleshooting.md#kadmoszonesunprotected
      - alert: KadmosDamagedRecords
        expr: increase(kadmos_storage_damaged_records_total[15m]) > 0
        labels:
          severity: warning
        annotations:
          summary: 'Corrupt records were found on the disk of {{ $labels.instance }}.'
          description: The node replaces them from other replicas. The disk may be failing.
          runbook_url: docs/troubleshooting.md#kadmosdamagedrecords
      - alert: KadmosDiskRolledBack
        expr: kadmos_readiness{reason="rolled-back"} == 1
        labels:
          severity: critical
        annotations:
          summary: 'The disk of {{ $labels.instance }} was rolled back to an earlier state.'
          description: The node serves none of its slots. While the other nodes are ready, stop it, empty its data directory and start it again.
          runbook_url: docs/troubleshooting.md#kadmosdiskrolledback
      - alert: KadmosDiskCopied
        expr: kadmos_readiness{reason="duplicate-disk"} == 1
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} runs on a copy of the data directory of another running node.'
          description: The node serves none of its slots. Its readiness message names the other node. Stop one of the two.
          runbook_url: docs/troubleshooting.md#kadmosdiskcopied

  - name: kadmos-backups
    rules:
      - alert: KadmosBackupMissing
        # Requires kube-state-metrics. The period is the longest interval between two runs in the past week, so that
        # a schedule may skip weekends. The chart replaces the name kadmos-backup with that of its own CronJob. The
        # CronJobs of other releases are found by the names of their nodes: shop-0 belongs to shop-backup.
        expr: |-
          time() - (max by (cluster, namespace, cronjob) (kube_cronjob_status_last_successful_time{cronjob=~".+-backup"})
            or max by (cluster, namespace, cronjob) (kube_cronjob_created{cronjob=~".+-backup"}))
          > 2 * max_over_time((max by (cluster, namespace, cronjob) (kube_cronjob_next_schedule_time{cronjob=~".+-backup"})
            - max by (cluster, namespace, cronjob) (kube_cronjob_status_last_schedule_time{cronjob=~".+-backup"}))[8d:5m])
          and on (cluster, namespace, cronjob) (kube_cronjob_status_last_schedule_time{cronjob="kadmos-backup"}
            or label_replace(last_over_time(kadmos_node_info[1h]), "cronjob", "$1-backup", "name", "(.{0,44}[^-]).*-[0-9]+"))
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'The CronJob {{ $labels.cronjob }} has not completed a backup for {{ $value | humanizeDuration }}.'
          description: No backup has succeeded for two periods of the schedule. Read the log of the latest Job.
          runbook_url: docs/troubleshooting.md#kadmosbackupmissing
      - alert: KadmosBackupOld
        # A node reports 0 after a restart, so the rule looks back as far as Prometheus keeps data by default.
        # KadmosBackupMissing covers a cluster with the CronJob, whose schedule it knows.
        expr: |-
          time() - (max by (cluster, job, namespace) (max_over_time(kadmos_backup_last_complete_timestamp_seconds[15d])) > 0) > 2 * 86400
          and on (cluster, job, namespace) last_over_time(kadmos_node_info[1h])
          unless on (cluster, namespace) kube_cronjob_created{cronjob="kadmos-backup"}
          unless on (cluster, job, namespace) (
            label_replace(last_over_time(kadmos_node_info[1h]), "cronjob", "$1-backup", "name", "(.{0,44}[^-]).*-[0-9]+")
            and on (cluster, namespace, cronjob) kube_cronjob_created)
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: 'The last complete backup of {{ $labels.job }} began {{ $value | humanizeDuration }} ago.'
          description: Check the job that runs kadmos backup, and search the logs of the nodes for the word export.
          runbook_url: docs/troubleshooting.md#kadmosbackupold
      - alert: KadmosBackupInconsistent
        expr: |-
          max by (cluster, job, namespace) (max_over_time(kadmos_backup_last_complete_timestamp_seconds[15d]))
            > max by (cluster, job, namespace) (max_over_time(kadmos_backup_last_consistent_timestamp_seconds[15d]))
          and on (cluster, job, namespace) last_over_time(kadmos_node_info[1h])
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: 'The last complete backup of {{ $labels.job }} is not consistent.'
          description: It was not read from one snapshot, so it may contain a part of a transaction. Run the backup again while all nodes are up.
          runbook_url: docs/troubleshooting.md#kadmosbackupinconsistent

  - name: kadmos-nodes
    rules:
      - alert: KadmosClusterDown
        # A job had Kadmos metrics within a day, or has a Kadmos name and a failing target, and has no such metrics now.
        expr: |-
          (group by (cluster, job, namespace) (last_over_time(kadmos_readiness{reason="ready"}[1d]))
            or group by (cluster, job, namespace) (up{job=~"(.*[/-])?kadmos(-headless)?"} == 0))
          unless on (cluster, job, namespace) kadmos_readiness
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'No node of {{ $labels.job }} can be scraped.'
          description: All nodes are down, or Prometheus cannot reach their management port. No other Kadmos node alert can fire.
          runbook_url: docs/troubleshooting.md#kadmosclusterdown
      - alert: KadmosNodeIsolated
        expr: kadmos_readiness{reason="isolated"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} reaches too few other nodes to serve requests.'
          description: First check that the other nodes are running. If they are, check that UDP traffic passes between them and this node.
          runbook_url: docs/troubleshooting.md#kadmosnodeisolated
      - alert: KadmosLongDatagramsLost
        expr: kadmos_narrow_paths > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: 'The path MTU between {{ $labels.instance }} and {{ $value }} other nodes is too small.'
          description: Large datagrams are lost, so large values and state transfers stall. Lower kadmos.peer.max-datagram-bytes on every node, or raise the MTU. The readiness message names the other nodes.
          runbook_url: docs/troubleshooting.md#kadmoslongdatagramslost
      - alert: KadmosBrokenLink
        expr: max by (cluster, job, namespace) (kadmos_broken_links) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: 'Pairs of live nodes that cannot reach each other: {{ $value }}.'
          description: The member brokenLinks of /cluster names the nodes. Check that UDP traffic passes between them in both directions.
          runbook_url: docs/troubleshooting.md#kadmosbrokenlink
      - alert: KadmosWrongSecret
        expr: |-
          sum by (cluster, job, namespace, instance) (increase(kadmos_datagrams_dropped_total{reason=~"unknown-key|not-authentic"}[5m])) > 10
          unless sum by (cluster, job, namespace, instance) (increase(kadmos_datagrams_dropped_total{reason=~"unknown-key|not-authentic"}[1m])) == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} receives datagrams that were encrypted with another secret.'
          description: Check that kadmos.cluster.secret and kadmos.cluster.name are the same on all nodes, and that no other program sends to this port.
          runbook_url: docs/troubleshooting.md#kadmoswrongsecret
      - alert: KadmosClockSkew
        expr: abs(kadmos_clock_skew_seconds) > 0.5
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: 'The clock of {{ $labels.instance }} differs from the cluster median by {{ $value | humanizeDuration }}.'
          description: Synchronize the clock. Beyond 10 s, the node rejects writes that have a TTL.
          runbook_url: docs/troubleshooting.md#kadmosclockskew
      - alert: KadmosNodeNotReady
        expr: kadmos_readiness{reason!~"ready|storage-full"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} is not ready: {{ $labels.reason }}.'
          description: The message at /actuator/health/readiness explains what to do.
          runbook_url: docs/troubleshooting.md#kadmosnodenotready
      - alert: KadmosNodeSilent
        expr: max by (cluster, job, namespace) (kadmos_nodes{state="suspect"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Nodes that are not responding: {{ $value }}.'
          description: /cluster/nodes lists them as suspect.
          runbook_url: docs/troubleshooting.md#kadmosnodesilent
      - alert: KadmosBug
        expr: increase(kadmos_bugs_total[15m]) > 0
        labels:
          severity: warning
        annotations:
          summary: 'An unexpected exception occurred on {{ $labels.instance }}.'
          description: The log has an error with a stack trace. Please report it.
          runbook_url: docs/troubleshooting.md#kadmosbug

  - name: kadmos-resources
    rules:
      - alert: KadmosDiskFilling
        # Every Spring Boot application has the disk_* metrics.
        expr: |-
          (disk_free_bytes / disk_total_bytes < 0.25
            or (disk_free_bytes / disk_total_bytes < 0.5 and predict_linear(disk_free_bytes[1h], 4 * 3600) < 0))
          and on (cluster, job, namespace, instance) kadmos_storage_bytes
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'The volume of {{ $labels.instance }} is filling up.'
          description: Above kadmos.storage.high-watermark, writes that need more space are rejected. Enlarge the volume, add nodes or delete keys.
          runbook_url: docs/troubleshooting.md#kadmosdiskfilling
      - alert: KadmosDiskFull
        expr: kadmos_storage_full == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'The volume of {{ $labels.instance }} is above its high watermark, so writes that need more space are rejected.'
          description: Enlarge the volume, add nodes or delete keys. The node recovers automatically.
          runbook_url: docs/troubleshooting.md#kadmosdiskfull
      - alert: KadmosDiskStalled
        expr: kadmos_storage_stalled == 1
        for: 15s
        labels:
          severity: critical
        annotations:
          summary: 'The disk of {{ $labels.instance }} is stalled: operations neither complete nor fail.'
          description: Check the volume and the system log. Other nodes take over the slots after kadmos.replication.replace-after.
          runbook_url: docs/troubleshooting.md#kadmosdiskstalled
      - alert: KadmosDiskWorn
        expr: kadmos_readiness{reason="disk-worn"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'The disk of {{ $labels.instance }} has persistent read errors.'
          description: Other nodes take over its slots after kadmos.replication.replace-after. Then replace the volume, and start the node with an empty data directory.
          runbook_url: docs/troubleshooting.md#kadmosdiskworn
      - alert: KadmosBackgroundStalled
        expr: kadmos_background_stalled == 1
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: 'The task {{ $labels.task }} of {{ $labels.instance }} makes no progress.'
          description: Disk space is not freed, or corrupt data is not repaired. Check that all nodes are up, and read the log of this node.
          runbook_url: docs/troubleshooting.md#kadmosbackgroundstalled
      - alert: KadmosEventLoopBusy
        expr: |-
          rate(kadmos_event_loop_busy_seconds_total[5m]) > 0.8
          unless rate(kadmos_event_loop_busy_seconds_total[1m]) <= 0.8
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'The event loop of {{ $labels.instance }} is busy more than 80% of the time.'
          description: Requests will soon queue. If the node has idle cores, more cores do not help, so add nodes.
          runbook_url: docs/troubleshooting.md#kadmoseventloopbusy
      - alert: KadmosQuotaNearlyFull
        expr: max by (cluster, job, namespace, prefix) (kadmos_prefix_bytes / ignoring (kind) kadmos_prefix_limit_bytes{kind="quota"}) > 0.9
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The prefix {{ $labels.prefix }} uses more than 90% of its quota.'
          description: Writes that grow the prefix will get 507. Delete keys, or raise the quota.
          runbook_url: docs/troubleshooting.md#kadmosquotanearlyfull
      - alert: KadmosQuotaRefusing
        # A quota that is far from full can still refuse a large value.
        expr: sum by (cluster, job, namespace, prefix) (increase(kadmos_quota_rejections_total[10m])) > 0
        labels:
          severity: warning
        annotations:
          summary: 'The quota of {{ $labels.prefix }} has refused a write.'
          description: A client has received 507 within the last ten minutes. Delete keys, or raise the quota.
          runbook_url: docs/troubleshooting.md#kadmosquotarefusing
      - alert: KadmosPoliciesDiffer
        expr: max by (cluster, job, namespace) (kadmos_policies_differing_nodes > 0 or kadmos_policies_file_invalid > 0)
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The nodes have different prefix policies, or an invalid file.
          description: The intended policies are not in force everywhere. Give all nodes the same valid file.
          runbook_url: docs/troubleshooting.md#kadmospoliciesdiffer
      - alert: KadmosSlowDisk
        expr: |-
          histogram_quantile(0.99, sum by (cluster, job, namespace, instance, le) (rate(kadmos_storage_sync_seconds_bucket[5m]))) > 0.25
          unless (histogram_quantile(0.99, sum by (cluster, job, namespace, instance, le) (rate(kadmos_storage_sync_seconds_bucket[1m])))
            unless histogram_quantile(0.99, sum by (cluster, job, namespace, instance, le) (rate(kadmos_storage_sync_seconds_bucket[1m]))) > 0.25)
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'The p99 disk write latency of {{ $labels.instance }} is {{ $value | humanizeDuration }}.'
          description: Writes wait for the disks of a quorum. Check for other processes that use the disk.
          runbook_url: docs/troubleshooting.md#kadmosslowdisk
      - alert: KadmosDatagramsDropped
        expr: |-
          sum by (cluster, job, namespace, instance, reason) (rate(kadmos_datagrams_dropped_total{reason!~"unknown-key|not-authentic"}[5m])) > 1
          unless sum by (cluster, job, namespace, instance, reason) (rate(kadmos_datagrams_dropped_total{reason!~"unknown-key|not-authentic"}[1m])) <= 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} is dropping datagrams: {{ $labels.reason }}.'
          description: The reason overload means that the node or its peers cannot keep up. The reason replayed also counts duplicated datagrams, and unproven counts peers whose address is not validated yet. Any other reason means that another program sends datagrams that are not valid in this cluster.
          runbook_url: docs/troubleshooting.md#kadmosdatagramsdropped

  - name: kadmos-clients
    rules:
      - alert: KadmosSlowOperations
        expr: |-
          histogram_quantile(0.99, sum by (cluster, job, namespace, operation, le) (rate(kadmos_kv_operations_seconds_bucket[5m]))) > 0.5
          unless (histogram_quantile(0.99, sum by (cluster, job, namespace, operation, le) (rate(kadmos_kv_operations_seconds_bucket[1m])))
            unless histogram_quantile(0.99, sum by (cluster, job, namespace, operation, le) (rate(kadmos_kv_operations_seconds_bucket[1m]))) > 0.5)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The p99 latency of {{ $labels.operation }} operations is {{ $value | humanizeDuration }}.'
          description: Compare disk write latency, RPC latency and the rate of failed Paxos rounds.
          runbook_url: docs/troubleshooting.md#kadmosslowoperations
      - alert: KadmosFailedOperations
        expr: |-
          sum by (cluster, job, namespace) (rate(kadmos_kv_operations_seconds_count{outcome=~"not-applied|unknown"}[5m]))
            / sum by (cluster, job, namespace) (rate(kadmos_kv_operations_seconds_count[5m])) > 0.01
          unless sum by (cluster, job, namespace) (rate(kadmos_kv_operations_seconds_count{outcome=~"not-applied|unknown"}[1m]))
            <= 0.01 * sum by (cluster, job, namespace) (rate(kadmos_kv_operations_seconds_count[1m]))
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: '{{ $value | humanizePercentage }} of all operations fail or have an unknown outcome.'
          description: The 503 and 520 responses state the cause.
          runbook_url: docs/troubleshooting.md#kadmosfailedoperations
      - alert: KadmosClientsRefused
        expr: increase(kadmos_client_refusals_total[10m]) > 20
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} is refusing clients: {{ $labels.reason }}.'
          description: The node has reached a limit, or cannot serve requests. For the reason not-applied, search its log for "request failed".
          runbook_url: docs/troubleshooting.md#kadmosclientsrefused
      - alert: KadmosAuditLinesDropped
        expr: increase(kadmos_audit_dropped_total[10m]) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} has lost audit lines.'
          description: The reader of its standard output is too slow. Check the log collector, or lower kadmos.audit.level.
          runbook_url: docs/troubleshooting.md#kadmosauditlinesdropped
      - alert: KadmosIssuerUnavailable
        expr: kadmos_auth_failing_issuers > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} cannot fetch the signing keys of an issuer.'
          description: Known keys keep working, but a new key or a restart makes its tokens fail with 503. The log of the node has the cause.
          runbook_url: docs/troubleshooting.md#kadmosissuerunavailable
      - alert: KadmosTokensFileInvalid
        expr: kadmos_auth_file_invalid > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} has an invalid tokens file.'
          description: The node keeps the previous version, so entries that were only removed from the file still work, and it cannot restart. Its log names the line.
          runbook_url: docs/troubleshooting.md#kadmostokensfileinvalid
      - alert: KadmosTokensFilesDiffer
        expr: max by (cluster, job, namespace) (kadmos_auth_file_hash) != min by (cluster, job, namespace) (kadmos_auth_file_hash)
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The nodes have different tokens files.
          description: A revoked token may still work on some nodes. Give all nodes the current file.
          runbook_url: docs/troubleshooting.md#kadmostokensfilesdiffer
      - alert: KadmosCertificateExpiresSoon
        expr: min by (cluster, job, namespace, instance) (ssl_chain_expiry_seconds{source!="truststore"}) < 14 * 86400 and on (cluster, job, namespace, instance) kadmos_node_info
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} has a TLS certificate that expires within 14 days.'
          description: Clients reject an expired certificate, while probes and scrapes keep working. Renew it.
          runbook_url: docs/troubleshooting.md#kadmoscertificateexpiressoon
      - alert: KadmosTokenExpiresSoon
        expr: kadmos_auth_next_token_expiry_timestamp_seconds - time() < 7 * 86400
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} has a static token that expires within a week.'
          description: Find it by expires in the tokens file, and replace it if a client still needs it.
          runbook_url: docs/troubleshooting.md#kadmostokenexpiressoon
