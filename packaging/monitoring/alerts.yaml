# Alert rules for Prometheus: name this file in rule_files of its configuration.
# Each runbook_url is a section of the manual. Replace http://localhost:8080 with the address at which your browser reaches a node.
groups:
  - name: millrace
    rules:
      - alert: MillraceNodeDown
        # Under another job's name, a target is a node if it has had a node's metrics.
        expr: up{job="millrace"} == 0 or (up == 0 and on (job, instance) last_over_time(millrace_controller_lease_lapsed_seconds[1d]))
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is not responding"
          description: "Its partitions fail over to other nodes. Check its log and 'millrace cluster nodes'."
          runbook_url: http://localhost:8080/docs/operate/recovery.html#a-node-is-down
      - alert: MillraceNoNodes
        # Pods that are gone leave no target. The first part finds one cluster among several, for a day.
        expr: (count by (job, namespace) (last_over_time(millrace_controller_lease_lapsed_seconds[1d])) unless on (job, namespace) millrace_controller_lease_lapsed_seconds) or on () absent(millrace_controller_lease_lapsed_seconds)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: No node of the cluster reports metrics
          description: All nodes are down, or Prometheus cannot discover them. No other alert can fire until this is fixed.
          runbook_url: http://localhost:8080/docs/operate/monitoring.html#prometheus
      - alert: MillraceNodesFenced
        expr: sum by (job, namespace) (millrace_controller_fenced_brokers) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} nodes are down"
          description: "The controller gets no heartbeats from them. 'millrace cluster nodes' shows which."
          runbook_url: http://localhost:8080/docs/operate/recovery.html#a-node-is-down
      - alert: MillraceNoController
        expr: sum by (job, namespace) (millrace_controller_active) < 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The cluster has no active controller
          description: "A majority of the voters is down, so topics cannot change and no leaders are elected. 'millrace cluster status' lists the voters."
          runbook_url: http://localhost:8080/docs/operate/recovery.html#loss-of-quorum
      - alert: MillraceNodeWithoutLease
        expr: millrace_controller_lease_lapsed_seconds > 30
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has had no controller for {{ $value | humanizeDuration }}"
          description: "It serves no partitions, and its cluster metrics are stale. 'millrace why' on that node lists the unreachable voters."
          runbook_url: http://localhost:8080/docs/operate/running-a-cluster.html#failover
      - alert: MillraceOfflinePartitions
        expr: sum by (job, namespace) (millrace_controller_offline_partitions) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions have no leader"
          description: "They are offline for reads and writes. 'millrace cluster status' lists them. Restart a node that has their records."
          runbook_url: http://localhost:8080/docs/operate/troubleshooting.html#the-cluster-is-unhealthy
      - alert: MillraceUncleanElection
        expr: sum by (job, namespace) (increase(millrace_controller_unclean_elections_total[10m])) > 0
        labels: {severity: critical}
        annotations:
          summary: An unclean leader election chose a replica that was missing acknowledged records
          description: This is data loss. The controller's log names the partition.
          runbook_url: http://localhost:8080/docs/operate/recovery.html#corrupt-partitions
      - alert: MillraceOfflineReplicas
        expr: sum by (job, namespace, instance) (millrace_replica_offline_replicas) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot open {{ $value }} logs"
          description: Its disk failed or files are corrupt. The node's log names them.
          runbook_url: http://localhost:8080/docs/reference/recovery.html#disks
      - alert: MillraceUnderReplicatedPartitions
        expr: sum by (job, namespace) (millrace_replica_under_replicated_partitions) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} partitions are under-replicated"
          description: "A node is down or lagging. 'millrace cluster nodes' shows which."
          runbook_url: http://localhost:8080/docs/operate/troubleshooting.html#the-cluster-is-unhealthy
      - alert: MillraceHungDisk
        expr: millrace_disk_wait_seconds > 30
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} does not respond"
          description: "Writes that need it wait, unless other nodes have replaced this one. Check its volume, and 'millrace why'."
          runbook_url: http://localhost:8080/docs/operate/recovery.html#a-hung-or-slow-disk
      - alert: MillraceSlowDisk
        expr: histogram_quantile(0.99, sum by (job, namespace, instance, le) (rate(millrace_log_flush_delay_seconds_bucket[5m]))) > 5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} takes {{ $value | humanizeDuration }} to sync its logs"
          description: Its disk is slow or overloaded. Writes to this node wait for it, unless their topic has flush.mode=async.
          runbook_url: http://localhost:8080/docs/reference/recovery.html#disks
      - alert: MillraceUncleanablePartitions
        expr: sum by (job, namespace, instance) (millrace_log_cleaner_uncleanable_partitions) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} compacted partitions on {{ $labels.instance }} cannot be compacted"
          description: Their logs keep growing. The node's log names them and the cause.
          runbook_url: http://localhost:8080/docs/operate/troubleshooting.html#disk-usage-is-too-high
      - alert: MillraceStateNearBudget
        expr: max by (job, namespace) (millrace_state_memory_used_bytes / millrace_state_memory_limit_bytes) > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The cluster's state takes {{ $value | humanizePercentage }} of state.memory.bytes"
          description: "At the limit, new topics, groups, transactional ids and schemas are rejected. 'millrace why' shows what uses the memory."
          runbook_url: http://localhost:8080/docs/operate/sizing.html#memory-for-state
      - alert: MillraceKeyIndexNotSaved
        expr: increase(millrace_key_index_write_failures_total[3m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot write the files of a key index"
          description: "Once new keys fill its memory, lookups and conditional writes fail. 'millrace why' shows the error."
          runbook_url: http://localhost:8080/docs/operate/sizing.html#keys-and-key-indexes
      - alert: MillraceKeyIndexFull
        expr: millrace_key_index_partitions{state="full"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} key indexes on {{ $labels.instance }} are out of memory"
          description: "They cannot write their files, so lookups and conditional writes fail. 'millrace why' shows the error."
          runbook_url: http://localhost:8080/docs/operate/sizing.html#keys-and-key-indexes
      - alert: MillraceFewFilesLeft
        expr: process_files_open_files / process_files_max_files > 0.8 and on (job, instance) millrace_controller_lease_lapsed_seconds
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors"
          description: "At the limit it accepts no connections. Raise LimitNOFILE of the service, or 'ulimit -n'."
          runbook_url: http://localhost:8080/docs/reference/recovery.html#disks
      - alert: MillraceGroupBehind
        expr: max by (job, namespace, group, topic) (millrace_group_lag_seconds) > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} is {{ $value | humanizeDuration }} behind in {{ $labels.topic }}"
          description: "'millrace why' shows the cause of the consumer lag. Delete unused groups, and exempt those that run only occasionally."
          runbook_url: http://localhost:8080/docs/operate/monitoring.html#consumer-lag
      - alert: MillraceGroupWaitsForTransaction
        expr: max by (job, namespace, group, topic) (millrace_group_behind_transaction_records > 0 and resets(millrace_group_behind_transaction_records[5m]) == 0)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} cannot read {{ $value }} records of {{ $labels.topic }}"
          description: "An open transaction is blocking them. 'millrace why' identifies it."
          runbook_url: http://localhost:8080/docs/operate/troubleshooting.html#hanging-transactions
      - alert: MillraceGroupLagsMissing
        expr: millrace_group_lag_omitted + millrace_group_lag_unknown > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not report the lag of some groups"
          description: "No alert covers them. Either their partitions are not responding, or there are more than metrics.max.group.lags."
          runbook_url: http://localhost:8080/docs/reference/metrics.html#consumer-lag
      - alert: MillraceLinkBehind
        expr: max by (job, namespace, link) (millrace_link_lag_seconds) > 300 or sum by (job, namespace, link) (millrace_link_partitions{cause="stopped"}) > 0 or max by (job, namespace, link) (millrace_link_failing) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Link {{ $labels.link }} is lagging or failing, or one of its mirrors has stopped"
          description: "A failover now would lose records. 'millrace link describe {{ $labels.link }}' names the cause."
          runbook_url: http://localhost:8080/docs/operate/cluster-links.html#monitor-and-throttle-a-link
      - alert: MillraceObjectStoreFails
        expr: millrace_remote_failing_seconds > 300
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has not been able to use the object store for {{ $value | humanizeDuration }}"
          description: "Remote data may be unreadable, and disks fill up. 'millrace why' names the cause."
          runbook_url: http://localhost:8080/docs/operate/tiered-storage.html#object-store-outages
      - alert: MillraceUploadsLate
        expr: millrace_remote_upload_lag_seconds > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Records on {{ $labels.instance }} have waited {{ $value | humanizeDuration }} for their upload"
          description: "They are not backed up. The threshold is three times the default of remote.upload.interval.ms."
          runbook_url: http://localhost:8080/docs/operate/tiered-storage.html#object-store-outages
      - alert: MillraceDiskFillsWithoutUploads
        expr: millrace_remote_disk_full_seconds < 4 * 3600
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} will be full in about {{ $value | humanizeDuration }}"
          description: "Its uploads are lagging, and segments are kept until they are uploaded. 'millrace why' names the cause."
          runbook_url: http://localhost:8080/docs/operate/tiered-storage.html#object-store-outages
      - alert: MillraceBackupBehind
        expr: max by (job, namespace) (millrace_remote_backup_age_seconds) > 1200 or max by (job, namespace) (millrace_remote_backup_late_partitions) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The newest backup is out of date, or is missing recent records of some partitions
          description: "A restore now would lose more than usual. 'millrace why' names the cause."
          runbook_url: http://localhost:8080/docs/operate/tiered-storage.html#backups
      - alert: MillraceHistoryDamaged
        expr: millrace_remote_damaged_objects > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has found corrupt or missing objects in tiered storage"
          description: "Consumers cannot read past them. 'millrace why' names the objects."
          runbook_url: http://localhost:8080/docs/reference/tiered-storage.html#missing-or-corrupt-objects
      - alert: MillraceDiskLow
        expr: millrace_disk_free_bytes / millrace_disk_total_bytes < 0.15
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of its disk left"
          description: "Free some space, or shorten the retention of the largest topics in 'millrace topic list'."
          runbook_url: http://localhost:8080/docs/operate/troubleshooting.html#disk-usage-is-too-high
      - alert: MillraceDiskFull
        expr: millrace_disk_free_bytes / millrace_disk_total_bytes < 0.05
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of its disk left"
          description: "A node with a full disk rejects writes. 'millrace why' shows what uses the space."
          runbook_url: http://localhost:8080/docs/operate/recovery.html#a-full-disk
      - alert: MillraceSlowWrites
        expr: histogram_quantile(0.99, sum by (job, namespace, instance, listener, le) (rate(millrace_request_duration_seconds_bucket{api=~"Produce.*"}[5m]))) > 2
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Writes to {{ $labels.instance }} over {{ $labels.listener }} take {{ $value | humanizeDuration }}"
          description: "This is the p99 produce latency. With acks=all it includes the slowest in-sync replica."
          runbook_url: http://localhost:8080/docs/operate/sizing.html#tuning-throughput-and-latency
      - alert: MillraceRequestErrors
        expr: sum by (job, namespace, instance, listener, api) (rate(millrace_request_errors_total{api=~"Produce.*|Fetch|OffsetCommit|Commit"}[5m])) / sum by (job, namespace, instance, listener, api) (rate(millrace_request_duration_seconds_count[5m])) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of {{ $labels.api }} requests to {{ $labels.instance }} over {{ $labels.listener }} fail"
          description: "millrace_request_errors_total has the errors, and 'millrace why' lists rejected clients."
          runbook_url: http://localhost:8080/docs/operate/troubleshooting.html#producers-get-errors
      - alert: MillraceCertificateExpiresSoon
        expr: min by (job, namespace, instance, setting, subject) (millrace_certificate_expiry_days) < 21
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.subject }} on {{ $labels.instance }} expires in {{ $value | printf \"%.0f\" }} days"
          description: "Replace the file in {{ $labels.setting }}; the node needs no restart."
          runbook_url: http://localhost:8080/docs/operate/tls.html#renewing-certificates
      - alert: MillraceCertificateExpires
        expr: min by (job, namespace, instance, setting, subject) (millrace_certificate_expiry_days) < 3
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.subject }} on {{ $labels.instance }} has expired or is about to"
          description: "Peers reject an expired certificate. Replace the file in {{ $labels.setting }}; the node needs no restart."
          runbook_url: http://localhost:8080/docs/operate/tls.html#renewing-certificates
