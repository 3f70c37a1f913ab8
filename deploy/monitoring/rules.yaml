# Prometheus alerting rules for Quoin. They assume that the members of one cluster share the labels `namespace` and `job`.
# Each runbook is a path in Quoin's repository.
groups:
  - name: quoin
    rules:
      - alert: QuoinNoLeader
        expr: etcd_server_has_leader == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The member {{ $labels.instance }} has no leader.
          runbook: docs/OPERATING.md#a-member-is-down-or-has-no-leader
      - alert: QuoinClusterDown
        expr: max by (namespace, job) (max_over_time(etcd_server_has_leader[1d])) unless on (namespace, job) etcd_server_has_leader
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: No member of {{ $labels.job }} can be scraped.
          runbook: docs/OPERATING.md#a-member-is-down-or-has-no-leader
      - alert: QuoinMemberDown
        expr: count by (namespace, job, Remote) (etcd_network_active_peers == 0) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The member {{ $labels.Remote }} of {{ $labels.job }} is down or cut off.
          runbook: docs/OPERATING.md#a-member-is-down-or-has-no-leader
      - alert: QuoinLeaderChanges
        expr: max by (namespace, job) (increase(etcd_server_leader_changes_seen_total[15m])) > 4
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The leader of {{ $labels.job }} changes often.
          runbook: docs/OPERATING.md#a-member-is-slow
      - alert: QuoinProposalsFail
        expr: increase(etcd_server_proposals_failed_total[15m]) > 5
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Writes keep failing on {{ $labels.instance }}.
          runbook: docs/OPERATING.md#a-member-is-slow
      - alert: QuoinSlowDisk
        expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m])) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The disk of {{ $labels.instance }} is slow.
          runbook: docs/OPERATING.md#a-member-is-slow
      - alert: QuoinSlowApply
        expr: rate(etcd_server_slow_apply_total[5m]) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Many requests are slow to apply on {{ $labels.instance }}.
          runbook: docs/OPERATING.md#a-member-is-slow
      - alert: QuoinEventLoopBusy
        expr: nodejs_eventloop_lag_p99_seconds > 0.2 and on (namespace, job, instance) etcd_server_has_leader
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The member {{ $labels.instance }} is short of CPU time.
          runbook: docs/OPERATING.md#a-member-is-slow
      - alert: QuoinFewDescriptors
        expr: process_open_fds / process_max_fds > 0.8 and on (namespace, job, instance) etcd_server_has_leader
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The member {{ $labels.instance }} is running out of file descriptors.
          runbook: docs/OPERATING.md#a-member-is-slow
      - alert: QuoinAlarmRaised
        expr: max by (namespace, job, alarm_type) (etcd_debugging_server_alarms) == 1
        labels:
          severity: critical
        annotations:
          summary: The alarm {{ $labels.alarm_type }} stops the writes to {{ $labels.job }}.
          runbook: docs/OPERATING.md#alarms
      - alert: QuoinQuotaNearlyUsed
        expr: max by (namespace, job) (etcd_mvcc_db_total_size_in_use_in_bytes / (etcd_server_quota_backend_bytes > 0)) > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The data of {{ $labels.job }} takes {{ $value | humanizePercentage }} of the quota.
          runbook: docs/OPERATING.md#alarms
      - alert: QuoinMemoryNearlyUsed
        expr: quoin_memory_needed_bytes and (quoin_data_memory_bytes + quoin_watcher_memory_bytes) / quoin_data_memory_limit_bytes > 0.75
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Data and watchers are outgrowing the memory of {{ $labels.instance }}, which needs {{ $value | humanize1024 }}B.
          runbook: docs/OPERATING.md#memory
      - alert: QuoinFilesRepaired
        expr: time() - quoin_automatic_action_last_timestamp_seconds{action=~"repair-.+"} < 3600
        labels:
          severity: warning
        annotations:
          summary: The member {{ $labels.instance }} has repaired damaged files.
          runbook: docs/OPERATING.md#damaged-files
  - name: quoin-membership
    rules:
      - alert: QuoinVotersMissing
        expr: max by (namespace, job) (quoin_members_wanted) - max by (namespace, job) (quoin_members_voting) > 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: The cluster {{ $labels.job }} lacks {{ $value }} of its wanted voters.
          runbook: docs/OPERATING.md#the-members-are-not-the-wanted-ones
      - alert: QuoinListsDiffer
        expr: count by (namespace, job) (count by (namespace, job, wanted_digest) (quoin_member_info{wanted_digest!=""})) > 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The members of {{ $labels.job }} have {{ $value }} different lists of wanted members.
          runbook: docs/OPERATING.md#the-members-are-not-the-wanted-ones
      - alert: QuoinHistoriesDiffer
        expr: count by (namespace, job) (count by (namespace, job, cluster_id, history) (quoin_member_info{history!=""})) > 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: The members of {{ $labels.job }} hold {{ $value }} different histories.
          runbook: docs/OPERATING.md#members-disagree-about-their-cluster
      - alert: QuoinConflict
        expr: max_over_time(quoin_conflicts[2m]) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The member {{ $labels.instance }} refuses another process (conflict {{ $labels.kind }}).
          runbook: docs/OPERATING.md#members-disagree-about-their-cluster
      - alert: QuoinForcedStart
        expr: quoin_forced_start == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The member {{ $labels.instance }} still runs with --force-new-cluster.
          runbook: docs/OPERATING.md#members-disagree-about-their-cluster
      - alert: QuoinMemberStuck
        expr: quoin_member_phase{phase=~"waiting|repairing"} == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The member {{ $labels.instance }} has been {{ $labels.phase }} for 15 minutes.
          runbook: docs/OPERATING.md#a-member-waits-or-repairs
      - alert: QuoinRepairsRepeat
        expr: quoin_recoveries >= 3
        labels:
          severity: critical
        annotations:
          summary: The member {{ $labels.instance }} has needed {{ $value }} repairs in short succession. Its disk may be failing.
          runbook: docs/OPERATING.md#a-member-waits-or-repairs
  - name: quoin-backup
    rules:
      - alert: QuoinBackupBehind
        expr: min by (namespace, job) (quoin_backup_lag_seconds - quoin_backup_interval_seconds) > 60
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: The backup of {{ $labels.job }} is {{ $value | humanizeDuration }} behind.
          runbook: docs/OPERATING.md#the-backup-is-behind
      - alert: QuoinBackupFailing
        expr: quoin_backup_failing == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: A backup task of {{ $labels.instance }} keeps failing.
          runbook: docs/OPERATING.md#the-backup-is-behind
      - alert: QuoinBackupDamaged
        expr: max by (namespace, job) (quoin_backup_damaged) == 1
        labels:
          severity: warning
        annotations:
          summary: The scheduled verification found damage in the backup of {{ $labels.job }}.
          runbook: docs/OPERATING.md#the-backup-is-behind
      - alert: QuoinBackupForked
        expr: max by (namespace, job) (quoin_backup_forked or quoin_standby_forked) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Two clusters have written to the backup of {{ $labels.job }}.
          runbook: docs/OPERATING.md#the-backup-is-behind
      - alert: QuoinBackupLost
        expr: max by (namespace, job) (quoin_backup_timeline_lost) == 1
        labels:
          severity: warning
        annotations:
          summary: The earlier backup of {{ $labels.job }} has vanished. Its volume may not be mounted.
          runbook: docs/OPERATING.md#the-backup-is-behind
      - alert: QuoinBackupClock
        expr: quoin_backup_clock_suspect == 1
        labels:
          severity: warning
        annotations:
          summary: The clock of {{ $labels.instance }} has stepped, or differs from that of the backup's previous uploader or bucket.
          runbook: docs/OPERATING.md#the-backup-is-behind
      - alert: QuoinStandbyBehind
        expr: quoin_standby_lag_seconds > 180 or quoin_standby_failing == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The standby {{ $labels.instance }} does not keep up with its archive.
          runbook: docs/OPERATING.md#the-backup-is-behind
