# Unit tests of the alert rules, for "promtool test rules". Each has series that must fire beside some that must not.
rule_files: [../../../packaging/monitoring/alerts.yaml]
evaluation_interval: 1m
tests:
  - name: a group is behind, also while its coordinator changes
    interval: 1m
    input_series:
      - &running {series: 'millrace_controller_lease_lapsed_seconds{instance="running"}', values: 0x1440}
      - {series: 'millrace_group_lag_seconds{instance="1", group="late", topic="t"}', values: 960x3 stale}
      - {series: 'millrace_group_lag_seconds{instance="2", group="late", topic="t"}', values: _x3 1200x5}
      - {series: 'millrace_group_lag_seconds{instance="1", group="peak", topic="t"}', values: 0x3 2000x5}
      - {series: 'millrace_group_lag_seconds{instance="1", group="fine", topic="t"}', values: 5x9}
    alert_rule_test:
      - eval_time: 6m
        alertname: MillraceGroupBehind
        exp_alerts:
          - exp_labels: {severity: warning, group: late, topic: t}
            exp_annotations:
              summary: Group late is 20m 0s behind in t
              description: "'millrace why' shows the cause of the consumer lag. Delete unused groups, and exempt those that run only occasionally."
              runbook_url: http://localhost:8080/docs/operate/monitoring.html#consumer-lag

  - name: a transaction does not end, while others follow each other
    interval: 1m
    input_series:
      - *running
      - {series: 'millrace_group_behind_transaction_records{group="held", topic="t"}', values: 10+10x16}
      - {series: 'millrace_group_behind_transaction_records{group="busy", topic="u"}', values: 5+5x3 5+5x3 5+5x3 5+5x3 5}
      - {series: 'millrace_group_behind_transaction_records{group="idle", topic="v"}', values: 0x16}
    promql_expr_test:
      - eval_time: 16m
        expr: &firing count by (alertname, instance, group, api, subject) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="MillraceGroupWaitsForTransaction", group="held"}', value: 1}

  - name: one of two clusters has no controller
    interval: 1m
    input_series:
      - *running
      - {series: 'millrace_controller_active{job="events", namespace="shop", instance="1"}', values: 0x5}
      - {series: 'millrace_controller_active{job="events", namespace="test", instance="2"}', values: 1x5}
    promql_expr_test:
      - eval_time: 3m
        expr: count by (alertname, namespace) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="MillraceNoController", namespace="shop"}', value: 1}

  - name: lags are left out
    interval: 1m
    input_series:
      - *running
      - {series: 'millrace_group_lag_omitted{instance="1"}', values: 3x31}
      - {series: 'millrace_group_lag_unknown{instance="1"}', values: 0x31}
      - {series: 'millrace_group_lag_omitted{instance="2"}', values: 0x31}
      - {series: 'millrace_group_lag_unknown{instance="2"}', values: 0x20 5x10}
    promql_expr_test:
      - eval_time: 31m
        expr: *firing
        exp_samples:
          - {labels: '{alertname="MillraceGroupLagsMissing", instance="1"}', value: 1}

  - name: links are behind or stopped, also while a leader changes, each reported once
    interval: 1m
    input_series:
      - *running
      - {series: 'millrace_link_lag_seconds{instance="1", link="late"}', values: 400x2 stale}
      - {series: 'millrace_link_lag_seconds{instance="2", link="late"}', values: _x3 600x3}
      - {series: 'millrace_link_partitions{instance="2", link="late", cause="stopped"}', values: _x5 1x1}
      - {series: 'millrace_link_lag_seconds{instance="1", link="stopped"}', values: 0+30x6}
      - {series: 'millrace_link_partitions{instance="1", link="stopped", cause="stopped"}', values: 1x6}
      - {series: 'millrace_link_lag_seconds{instance="1", link="peak"}', values: 0x3 900x2}
      - {series: 'millrace_link_lag_seconds{instance="1", link="fine"}', values: 20x6}
      - {series: 'millrace_link_partitions{instance="1", link="fine", cause="rate_limit"}', values: 3x6}
      - {series: 'millrace_link_failing{instance="1", link="fine"}', values: 0x6}
      - {series: 'millrace_link_failing{instance="1", link="refused"}', values: 1x6}
    promql_expr_test:
      - eval_time: 6m
        expr: count by (alertname, link) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="MillraceLinkBehind", link="late"}', value: 1}
          - {labels: '{alertname="MillraceLinkBehind", link="refused"}', value: 1}
          - {labels: '{alertname="MillraceLinkBehind", link="stopped"}', value: 1}

  - name: disks fill up
    interval: 1m
    input_series:
      - *running
      - {series: 'millrace_disk_free_bytes{instance="1"}', values: 50x6}
      - {series: 'millrace_disk_free_bytes{instance="2"}', values: 10x6}
      - {series: 'millrace_disk_free_bytes{instance="3"}', values: 50x3 0x2}
      - {series: 'millrace_disk_total_bytes{instance="1"}', values: 100x6}
      - {series: 'millrace_disk_total_bytes{instance="2"}', values: 100x6}
      - {series: 'millrace_disk_total_bytes{instance="3"}', values: 100x6}
    promql_expr_test:
      - eval_time: 6m
        expr: *firing
        exp_samples:
          - {labels: '{alertname="MillraceDiskLow", instance="2"}', value: 1}
          - {labels: '{alertname="MillraceDiskFull", instance="3"}', value: 1}

  - name: a disk hangs, and another has a long fsync
    interval: 1m
    input_series:
      - *running
      - {series: 'millrace_disk_wait_seconds{instance="1"}', values: 8x6}
      - {series: 'millrace_disk_wait_seconds{instance="2"}', values: 0x5 45}
    promql_expr_test:
      - eval_time: 6m
        expr: *firing
        exp_samples:
          - {labels: '{alertname="MillraceHungDisk", instance="2"}', value: 1}

  - name: writes are slow, and fetches wait for records
    interval: 1m
    input_series:
      - *running
      - {series: 'millrace_request_duration_seconds_bucket{instance="1", api="Produce", le="2.0"}', values: 0+90x15}
      - {series: 'millrace_request_duration_seconds_bucket{instance="1", api="Produce", le="10.0"}', values: 0+100x15}
      - {series: 'millrace_request_duration_seconds_bucket{instance="1", api="Produce", le="+Inf"}', values: 0+100x15}
      - {series: 'millrace_request_duration_seconds_bucket{instance="2", api="Fetch", le="2.0"}', values: 0x15}
      - {series: 'millrace_request_duration_seconds_bucket{instance="2", api="Fetch", le="10.0"}', values: 0+100x15}
      - {series: 'millrace_request_duration_seconds_bucket{instance="2", api="Fetch", le="+Inf"}', values: 0+100x15}
    promql_expr_test:
      - eval_time: 15m
        expr: *firing
        exp_samples:
          - {labels: '{alertname="MillraceSlowWrites", instance="1"}', value: 1}

  - name: writes fail, and joins get the errors of their protocol
    interval: 1m
    input_series:
      - *running
      - {series: 'millrace_request_duration_seconds_count{api="Produce"}', values: 0+100x15}
      - {series: 'millrace_request_errors_total{api="Produce", error="NOT_ENOUGH_REPLICAS"}', values: 0+4x15}
      - {series: 'millrace_request_errors_total{api="Produce", error="REQUEST_TIMED_OUT"}', values: 0+4x15}
      - {series: 'millrace_request_duration_seconds_count{api="Fetch"}', values: 0+100x15}
      - {series: 'millrace_request_errors_total{api="Fetch", error="OFFSET_OUT_OF_RANGE"}', values: 0+4x15}
      - {series: 'millrace_request_duration_seconds_count{api="JoinGroup"}', values: 0+2x15}
      - {series: 'millrace_request_errors_total{api="JoinGroup", error="MEMBER_ID_REQUIRED"}', values: 0+1x15}
    promql_expr_test:
      - eval_time: 15m
        expr: *firing
        exp_samples:
          - {labels: '{alertname="MillraceRequestErrors", api="Produce"}', value: 1}

  - name: certificates expire, each reported once for all listeners
    interval: 1m
    input_series:
      - *running
      - {series: 'millrace_certificate_expiry_days{listener="tcp", subject="CN=soon"}', values: 10x2}
      - {series: 'millrace_certificate_expiry_days{listener="kafka", subject="CN=soon"}', values: 10x2}
      - {series: 'millrace_certificate_expiry_days{listener="bus", subject="CN=over"}', values: -1x2}
      - {series: 'millrace_certificate_expiry_days{listener="bus", subject="CN=renewed"}', values: 1 90 90}
    promql_expr_test:
      - eval_time: 2m
        expr: *firing
        exp_samples:
          - {labels: '{alertname="MillraceCertificateExpiresSoon", subject="CN=soon"}', value: 1}
          - {labels: '{alertname="MillraceCertificateExpiresSoon", subject="CN=over"}', value: 1}
          - {labels: '{alertname="MillraceCertificateExpires", subject="CN=over"}', value: 1}

  - name: a node is down and a partition with it
    interval: 1m
    input_series:
      - *running
      - {series: 'up{job="millrace", instance="1"}', values: 1x2}
      - {series: 'up{job="millrace", instance="2"}', values: 0x2}
      - {series: 'millrace_controller_active{instance="1"}', values: 1x2}
      - {series: 'millrace_controller_offline_partitions{instance="1"}', values: 2x2}
    promql_expr_test:
      - eval_time: 2m
        expr: *firing
        exp_samples:
          - {labels: '{alertname="MillraceNodeDown", instance="2"}', value: 1}
          - {labels: '{alertname="MillraceOfflinePartitions"}', value: 1}

  - name: the object store fails for one node, while the other uploads in rounds
    interval: 1m
    input_series:
      - *running
      - {series: 'millrace_remote_failing_seconds{instance="1"}', values: 0+60x40}
      - {series: 'millrace_remote_failing_seconds{instance="2"}', values: _x39 20 80}
      - {series: 'millrace_remote_upload_lag_seconds{instance="1"}', values: 0+60x40}
      - {series: 'millrace_remote_upload_lag_seconds{instance="2"}', values: 300x40}
      - {series: 'millrace_remote_disk_full_seconds{instance="1"}', values: 9000-60x40}
      - {series: 'millrace_remote_disk_full_seconds{instance="2"}', values: 90000x40}
      - {series: 'millrace_remote_backup_age_seconds{instance="1"}', values: 0+60x40}
      - {series: 'millrace_remote_backup_late_partitions{instance="1"}', values: 0x40}
      - {series: 'millrace_remote_damaged_objects{instance="2"}', values: _x39 1 1}
    promql_expr_test:
      - eval_time: 4m
        expr: *firing
        exp_samples: []
      - eval_time: 40m
        expr: *firing
        exp_samples:
          - {labels: '{alertname="MillraceObjectStoreFails", instance="1"}', value: 1}
          - {labels: '{alertname="MillraceUploadsLate", instance="1"}', value: 1}
          - {labels: '{alertname="MillraceDiskFillsWithoutUploads", instance="1"}', value: 1}
          - {labels: '{alertname="MillraceBackupBehind"}', value: 1}
          - {labels: '{alertname="MillraceHistoryDamaged", instance="2"}', value: 1}

  - name: pods are gone or fail under another job, beside a healthy cluster and another program
    interval: 1m
    input_series:
      - *running
      - {series: 'millrace_controller_lease_lapsed_seconds{job="pods", namespace="a", instance="gone"}', values: 0x5 stale}
      - {series: 'millrace_controller_lease_lapsed_seconds{job="pods", namespace="b", instance="fails"}', values: 0x5 stale}
      - {series: 'up{job="pods", namespace="b", instance="fails"}', values: 1x5 0x20}
      - {series: 'up{job="pods", namespace="b", instance="other"}', values: 0x25}
      - {series: 'millrace_controller_fenced_brokers{instance="running"}', values: 0x5 1x20}
    promql_expr_test:
      - eval_time: 5m
        expr: *firing
        exp_samples: []
      - eval_time: 20m
        expr: *firing
        exp_samples:
          - {labels: '{alertname="MillraceNoNodes"}', value: 2}
          - {labels: '{alertname="MillraceNodeDown", instance="fails"}', value: 1}
          - {labels: '{alertname="MillraceNodesFenced"}', value: 1}

  - name: a key index cannot be written, while another has failed once
    interval: 1m
    input_series:
      - *running
      - {series: 'millrace_key_index_write_failures_total{instance="1"}', values: 0+60x12}
      - {series: 'millrace_key_index_write_failures_total{instance="2"}', values: 0x5 1x7}
      - {series: 'millrace_key_index_partitions{instance="1", state="full"}', values: 0x5 1x7}
      - {series: 'millrace_key_index_partitions{instance="2", state="ready"}', values: 1x12}
    promql_expr_test:
      - eval_time: 12m
        expr: *firing
        exp_samples:
          - {labels: '{alertname="MillraceKeyIndexNotSaved", instance="1"}', value: 1}
          - {labels: '{alertname="MillraceKeyIndexFull", instance="1"}', value: 1}

  - name: Prometheus has never found a node
    interval: 1m
    promql_expr_test:
      - eval_time: 3m
        expr: *firing
        exp_samples:
          - {labels: '{alertname="MillraceNoNodes"}', value: 1}
