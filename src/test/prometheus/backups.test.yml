# Unit tests of the rules that span days: promtool test rules src/test/prometheus/backups.test.yml
rule_files:
  - ../../../charts/kadmos/files/alerts.yml

evaluation_interval: 30m

tests:
  - name: an old backup is reported after a restart, but not without backups, with a CronJob or for a removed cluster
    interval: 30m
    input_series:
      - series: kadmos_backup_last_complete_timestamp_seconds{job="restarted", namespace="restarted", instance="a"}
        values: 0 0 3600 3600 stale
      - series: kadmos_backup_last_complete_timestamp_seconds{job="restarted", namespace="restarted", instance="b"}
        values: _x4 0x100 187200x10
      - series: kadmos_node_info{job="restarted", namespace="restarted", instance="b"}
        values: _x4 1x110
      - series: kadmos_backup_last_complete_timestamp_seconds{job="never", namespace="never", instance="a"}
        values: 0x110
      - series: kadmos_node_info{job="never", namespace="never", instance="a"}
        values: 1x110
      - series: kadmos_backup_last_complete_timestamp_seconds{job="weekly", namespace="weekly", instance="a"}
        values: 0 0 3600x110
      - series: kadmos_node_info{job="weekly", namespace="weekly", instance="a"}
        values: 1x110
      - series: kube_cronjob_created{namespace="weekly", cronjob="kadmos-backup"}
        values: 0x110
      - series: kadmos_backup_last_complete_timestamp_seconds{job="removed", namespace="removed", instance="a"}
        values: 0 0 3600
      - series: kadmos_node_info{job="removed", namespace="removed", instance="a"}
        values: 1 1 1
    alert_rule_test:
      - eval_time: 48h
        alertname: KadmosBackupOld
      - eval_time: 51h
        alertname: KadmosBackupOld
        exp_alerts:
          - exp_labels: {severity: warning, job: restarted, namespace: restarted}
            exp_annotations:
              summary: 'The last complete backup of restarted began 2d 2h 0m 0s ago.'
              description: Check the job that runs kadmos backup, and search the logs of the nodes for the word export.
              runbook_url: docs/troubleshooting.md#kadmosbackupold
      - eval_time: 54h
        alertname: KadmosBackupOld

  - name: an inconsistent backup is reported across a restart, until any node exports a consistent one
    interval: 30m
    input_series:
      - series: kadmos_backup_last_complete_timestamp_seconds{job="shop", namespace="shop", instance="a"}
        values: 0 1800x3 9000 0x10
      - series: kadmos_backup_last_consistent_timestamp_seconds{job="shop", namespace="shop", instance="a"}
        values: 0 1800x4 0x10
      - series: kadmos_backup_last_complete_timestamp_seconds{job="shop", namespace="shop", instance="b"}
        values: 0x9 18000x5
      - series: kadmos_backup_last_consistent_timestamp_seconds{job="shop", namespace="shop", instance="b"}
        values: 0x9 18000x5
      - series: kadmos_node_info{job="shop", namespace="shop", instance="a"}
        values: 1x16
      - series: kadmos_backup_last_complete_timestamp_seconds{job="never", namespace="never", instance="a"}
        values: 0x16
      - series: kadmos_backup_last_consistent_timestamp_seconds{job="never", namespace="never", instance="a"}
        values: 0x16
      - series: kadmos_node_info{job="never", namespace="never", instance="a"}
        values: 1x16
    alert_rule_test:
      - eval_time: 2h
        alertname: KadmosBackupInconsistent
      - eval_time: 4h
        alertname: KadmosBackupInconsistent
        exp_alerts:
          - exp_labels: {severity: warning, job: shop, namespace: shop}
            exp_annotations:
              summary: 'The last complete backup of shop is not consistent.'
              description: It was not read from one snapshot, so it may contain a part of a transaction. Run the backup again while all nodes are up.
              runbook_url: docs/troubleshooting.md#kadmosbackupinconsistent
      - eval_time: 5h
        alertname: KadmosBackupInconsistent

  # No CronJob has the name that the rules have. That of "late" runs daily, and never succeeds.
  - name: the CronJob of another release is judged by its schedule, and that of another application is ignored
    interval: 30m
    input_series:
      - series: kadmos_backup_last_complete_timestamp_seconds{job="shop-headless", namespace="b", instance="a"}
        values: 0 0 3600x110
      - series: kadmos_node_info{job="shop-headless", namespace="b", instance="a", name="shop-0"}
        values: 1x110
      - series: kube_cronjob_created{namespace="b", cronjob="shop-backup"}
        values: 0x110
      - series: kadmos_backup_last_complete_timestamp_seconds{job="manual", namespace="b", instance="b"}
        values: 0 0 3600x110
      - series: kadmos_node_info{job="manual", namespace="b", instance="b", name="manual-0"}
        values: 1x110
      - series: kube_cronjob_created{namespace="b", cronjob="postgres-backup"}
        values: 0x110
      - series: kadmos_node_info{job="late", namespace="c", instance="a", name="late-1-kadmos-10"}
        values: 1x110
      - series: kube_cronjob_created{namespace="c", cronjob="late-1-kadmos-backup"}
        values: 0x110
      - series: kube_cronjob_status_last_schedule_time{namespace="c", cronjob="late-1-kadmos-backup"}
        values: 0x110
      - series: kube_cronjob_next_schedule_time{namespace="c", cronjob="late-1-kadmos-backup"}
        values: 86400x110
    promql_expr_test:
      - expr: count by (alertname, namespace, job) (ALERTS{alertname=~"KadmosBackup.*", alertstate="firing"})
        eval_time: 51h
        exp_samples:
          - labels: '{alertname="KadmosBackupOld", namespace="b", job="manual"}'
            value: 1
          - labels: '{alertname="KadmosBackupMissing", namespace="c"}'
            value: 1
