# Alert rules for Prometheus: name this file in rule_files of its configuration.
groups:
  - name: millrace
    rules:
      - alert: MillraceNodeDown
        # Under another job's name, a target is a node if it has had a node's metrics.
        expr: up{job="millrace"} == 0 or (up == 0 and on (job, instance) last_over_time(millrace_controller_lease_lapsed_seconds[1d]))
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: "Other nodes lead its partitions. Look at its log, and at 'millrace cluster nodes'."
      - alert: MillraceNoNodes
        # Pods that are gone leave no target. The first part finds one cluster among several, for a day.
        expr: (count by (job, namespace) (last_over_time(millrace_controller_lease_lapsed_seconds[1d])) unless on (job, namespace) millrace_controller_lease_lapsed_seconds) or on () absent(millrace_controller_lease_lapsed_seconds)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: No node of the cluster reports metrics
          description: All nodes are down, or Prometheus does not find them. The other alerts cannot fire meanwhile.
      - alert: MillraceNodesFenced
        expr: sum by (job, namespace) (millrace_controller_fenced_brokers) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} nodes are down"
          description: "The controller gets no heartbeats from them. 'millrace cluster nodes' shows which."
      - alert: MillraceNoController
        expr: sum by (job, namespace) (millrace_controller_active) < 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No node is the controller
          description: "A majority of the voters is away: no topic can change and no partition gets a new leader. 'millrace cluster status' names the voters."
      - alert: MillraceNodeWithoutLease
        expr: millrace_controller_lease_lapsed_seconds > 30
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has had no controller for {{ $value | humanizeDuration }}"
          description: "It serves no partition, and its other figures of the cluster are old. 'millrace why' on that node names the silent voters."
      - alert: MillraceOfflinePartitions
        expr: sum by (job, namespace) (millrace_controller_offline_partitions) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions have no leader"
          description: "They can be neither read nor written. 'millrace cluster status' names them; bring back a node that has their records."
      - alert: MillraceUncleanElection
        expr: sum by (job, namespace) (increase(millrace_controller_unclean_elections_total[10m])) > 0
        labels: {severity: critical}
        annotations:
          summary: A partition is led by a replica that lacked acknowledged records
          description: Records were lost. The controller's log names the partition.
      - alert: MillraceOfflineReplicas
        expr: sum by (job, namespace, instance) (millrace_replica_offline_replicas) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot open {{ $value }} logs"
          description: Its disk failed or files are damaged. The node's log names them.
      - alert: MillraceUnderReplicatedPartitions
        expr: sum by (job, namespace) (millrace_replica_under_replicated_partitions) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} partitions lack a replica that is in sync"
          description: "A node is away, or too slow to follow: 'millrace cluster nodes' shows which."
      - alert: MillraceSlowDisk
        expr: histogram_quantile(0.99, sum by (job, namespace, instance, le) (rate(millrace_log_flush_delay_seconds_bucket[5m]))) > 5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} takes {{ $value | humanizeDuration }} to sync its logs"
          description: Its disk is slow or overloaded. After a loss of power, records of that time would be missing on this node.
      - alert: MillraceUncleanablePartitions
        expr: sum by (job, namespace, instance) (millrace_log_cleaner_uncleanable_partitions) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} compacted partitions on {{ $labels.instance }} cannot be compacted"
          description: Their logs only grow. The node's log names them and the cause.
      - alert: MillraceStateNearBudget
        expr: max by (job, namespace) (millrace_state_memory_used_bytes / millrace_state_memory_limit_bytes) > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The cluster's state takes {{ $value | humanizePercentage }} of state.memory.bytes"
          description: "At the limit, new topics, groups, transactional ids and schemas are refused. 'millrace why' lists what takes it."
      - alert: MillraceFewFilesLeft
        expr: process_files_open_files / process_files_max_files > 0.8 and on (job, instance) millrace_controller_lease_lapsed_seconds
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of its files open"
          description: "Beyond the limit it accepts no connections. Raise LimitNOFILE of the service, or 'ulimit -n'."
      - alert: MillraceGroupBehind
        expr: max by (job, namespace, group, topic) (millrace_group_lag_seconds) > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} is {{ $value | humanizeDuration }} behind in {{ $labels.topic }}"
          description: "'millrace why' names the cause. Delete groups that nobody uses, and exempt those that read only from time to time."
      - alert: MillraceGroupWaitsForTransaction
        expr: max by (job, namespace, group, topic) (millrace_group_behind_transaction_records > 0 and resets(millrace_group_behind_transaction_records[5m]) == 0)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} cannot read {{ $value }} records of {{ $labels.topic }}"
          description: "A transaction before them does not end. 'millrace why' names it."
      - alert: MillraceGroupLagsMissing
        expr: millrace_group_lag_omitted + millrace_group_lag_unknown > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not report the lag of some groups"
          description: "No alert covers them. Either their partitions do not answer, or there are more than metrics.max.group.lags."
      - alert: MillraceLinkBehind
        expr: max by (job, namespace, link) (millrace_link_lag_seconds) > 300 or sum by (job, namespace, link) (millrace_link_partitions{cause="stopped"}) > 0 or max by (job, namespace, link) (millrace_link_failing) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Link {{ $labels.link }} is behind its source or fails, or a mirror of it has stopped"
          description: "A failover now would lose records. 'millrace link describe {{ $labels.link }}' names the cause."
      - alert: MillraceObjectStoreFails
        expr: millrace_remote_failing_seconds > 300
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has not been able to use the object store for {{ $value | humanizeDuration }}"
          description: "History may be unreadable, and disks fill up. 'millrace why' names the cause."
      - alert: MillraceUploadsLate
        expr: millrace_remote_upload_lag_seconds > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Records on {{ $labels.instance }} have waited {{ $value | humanizeDuration }} for their upload"
          description: "They are in no backup. The limit is three times the default of remote.upload.interval.ms."
      - alert: MillraceDiskFillsWithoutUploads
        expr: millrace_remote_disk_full_seconds < 4 * 3600
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} is full in about {{ $value | humanizeDuration }}"
          description: "Its uploads are late, and nothing is deleted before its upload. 'millrace why' names the cause."
      - alert: MillraceBackupBehind
        expr: max by (job, namespace) (millrace_remote_backup_age_seconds) > 1200 or max by (job, namespace) (millrace_remote_backup_late_partitions) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The newest backup is old, or lacks recent records of some partitions
          description: "A restore now would lose more than usual. 'millrace why' names the cause."
      - alert: MillraceHistoryDamaged
        expr: millrace_remote_damaged_objects > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has found objects damaged or missing"
          description: "Readers cannot get past them. 'millrace why' names the objects."
      - alert: MillraceDiskLow
        expr: millrace_disk_free_bytes / millrace_disk_total_bytes < 0.15
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of its disk left"
          description: "Free some space, or shorten the retention of the largest topics in 'millrace topic list'."
      - alert: MillraceDiskFull
        expr: millrace_disk_free_bytes / millrace_disk_total_bytes < 0.05
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of its disk left"
          description: "On a full disk the node takes no more records. 'millrace why' says what fills it."
      - alert: MillraceSlowWrites
        expr: histogram_quantile(0.99, sum by (job, namespace, instance, listener, le) (rate(millrace_request_duration_seconds_bucket{api=~"Produce.*"}[5m]))) > 2
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Writes to {{ $labels.instance }} over {{ $labels.listener }} take {{ $value | humanizeDuration }}"
          description: "That is the 99th percentile. With acks=all it includes the slowest replica in sync."
      - alert: MillraceRequestErrors
        expr: sum by (job, namespace, instance, listener, api) (rate(millrace_request_errors_total{api=~"Produce.*|Fetch|OffsetCommit|Commit"}[5m])) / sum by (job, namespace, instance, listener, api) (rate(millrace_request_duration_seconds_count[5m])) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of {{ $labels.api }} requests to {{ $labels.instance }} over {{ $labels.listener }} fail"
          description: "millrace_request_errors_total has the errors, and 'millrace why' names refused clients."
      - alert: MillraceCertificateExpiresSoon
        expr: min by (job, namespace, instance, setting, subject) (millrace_certificate_expiry_days) < 21
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.subject }} on {{ $labels.instance }} expires in {{ $value | printf \"%.0f\" }} days"
          description: "Replace the file in {{ $labels.setting }}; the node needs no restart."
      - alert: MillraceCertificateExpires
        expr: min by (job, namespace, instance, setting, subject) (millrace_certificate_expiry_days) < 3
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.subject }} on {{ $labels.instance }} has expired or is about to"
          description: "Peers refuse an expired certificate. Replace the file in {{ $labels.setting }}; the node needs no restart."
