# Prometheus alerting rules for Quoin. They need only the members' own metrics. Give each cluster its own `job`, or its
# own `namespace` if your targets have that label. `description` gives the first step to take, and `runbook` names the section
# of docs/OPERATING.md that has the others.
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
          description: It serves no writes. Run "quoinctl doctor", and then start the members that are down, or repair the network between them.
          runbook: See "A member is down or has no leader" in Quoin's operating manual.
      - alert: QuoinClusterDown
        expr: max by (namespace, job) (max_over_time(etcd_server_has_leader[1d])) unless on (namespace, job) etcd_server_has_leader
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: No member of {{ $labels.job }} can be scraped.
          description: Check that the members run, and that Prometheus reaches their metrics port. If they do not start, the last lines of their logs give the reason.
          runbook: See "A member is down or has no leader" in Quoin's operating manual.
      # A member that is cut off reports all others as down, so its reports count only if nobody has a leader.
      # etcd keeps reporting a removed member as down, so a member counts only if it is still known, or nobody lists them.
      # etcd reports no names, so the text falls back to the ID.
      - alert: QuoinMemberDown
        expr: |-
          count by (namespace, job, Remote) (
            etcd_network_active_peers == 0
            unless on (namespace, job, instance) (etcd_server_has_leader == 0 and on (namespace, job) etcd_server_has_leader == 1)
            unless (
              etcd_network_active_peers and on (namespace, job) etcd_network_known_peers
              unless on (namespace, job, Remote) etcd_network_known_peers == 1
            )
          ) * on (namespace, job, Remote) group_left (member) (
            topk by (namespace, job, Remote) (1, quoin_peer_info)
            or on (namespace, job, Remote) group by (namespace, job, Remote) (etcd_network_active_peers)
          )
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The member {{ with $labels.member }}{{ . }} ({{ $labels.Remote }}){{ else }}{{ $labels.Remote }}{{ end }} of {{ $labels.job }} is down or cut off.
          description: Another failure may stop the cluster. Read the end of the member's log, and start it again. "quoinctl doctor" says how to replace it.
          runbook: See "A member is down or has no leader" in Quoin's operating manual.
      # A member counts while a peer is connected to it. Otherwise QuoinMemberDown reports it.
      - alert: QuoinMemberNotScraped
        expr: |-
          group by (namespace, job, Remote, member) (quoin_peer_info and on (namespace, job, Remote) etcd_network_active_peers == 1)
          unless on (namespace, job, Remote) label_replace(etcd_server_id, "Remote", "$1", "server_id", "(.*)")
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The member {{ $labels.member }} of {{ $labels.job }} runs, but is not scraped.
          description: No alert covers its disk, memory or certificates. Add it to the targets of this job, and check that Prometheus reaches its metrics port.
          runbook: See "A member is down or has no leader" in Quoin's operating manual.
      # A detour hides the broken link from the clients and from QuoinMemberDown. Each end that uses one fires.
      - alert: QuoinLinkBroken
        expr: |-
          quoin_network_peer_detour
          * on (namespace, job, instance, To) group_left (member) label_replace(quoin_peer_info, "To", "$1", "Remote", "(.*)")
          * on (namespace, job, instance, Via) group_left (relay) label_replace(
            label_replace(quoin_peer_info, "Via", "$1", "Remote", "(.*)"), "relay", "$1", "member", "(.*)"
          )
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: The member {{ $labels.instance }} reaches {{ $labels.member }} only through {{ $labels.relay }}.
          description: Do not stop or restart the relay, because the cluster may lose its majority. Check the firewalls, proxies and MTU between the other two.
          runbook: See "A link is broken" in Quoin's operating manual.
      - alert: QuoinLeaderChanges
        expr: max by (namespace, job) (increase(etcd_server_leader_changes_seen_total[15m])) > 4
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The leader of {{ $labels.job }} changes often.
          description: Run "quoinctl doctor" to see whether a disk, the CPU or the network is too slow.
          runbook: See "A member is slow" in Quoin's operating manual.
      - alert: QuoinProposalsFail
        expr: increase(etcd_server_proposals_failed_total[15m]) > 5
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Writes keep failing on {{ $labels.instance }}.
          description: Run "quoinctl doctor". The usual causes are a lost leader, an overloaded member, and clients that give up early.
          runbook: See "A member is slow" in Quoin's operating manual.
      - alert: QuoinSlowDisk
        expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m])) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The disk of {{ $labels.instance }} is slow.
          description: Move the write-ahead log to a faster or dedicated disk with --wal-dir.
          runbook: See "A member is slow" in Quoin's operating manual.
      # QuoinSlowDisk counts only the writes that have ended, and the clients of a stalled member may notice nothing.
      - alert: QuoinDiskStalled
        expr: |-
          quoin_disk_wal_fsync_pending_seconds > 10
          or quoin_disk_wal_lag_seconds > 10
          or quoin_disk_backend_commit_pending_seconds > 10
        labels:
          severity: critical
        annotations:
          summary: The disk of {{ $labels.instance }} has been stalled for {{ $value | humanizeDuration }}.
          description: The cluster has one replica less, so do not stop another member. Check whether the volume is full, and look for I/O errors in the kernel log.
          runbook: See "A disk is stalled" in Quoin's operating manual.
      - alert: QuoinSlowApply
        expr: rate(etcd_server_slow_apply_total[5m]) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Many requests are slow to apply on {{ $labels.instance }}.
          description: Run "quoinctl top" to find the client that sends large ranges, deletes or transactions.
          runbook: See "A member is slow" in Quoin's operating manual.
      - alert: QuoinEventLoopBusy
        expr: nodejs_eventloop_lag_p99_seconds > 0.2 and on (namespace, job, instance) etcd_server_has_leader
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The member {{ $labels.instance }} is short of CPU time.
          description: Remove its CPU limit, or reduce the load. "quoinctl top" shows the heaviest clients.
          runbook: See "A member is slow" in Quoin's operating manual.
      - alert: QuoinFewDescriptors
        expr: process_open_fds / process_max_fds > 0.8 and on (namespace, job, instance) etcd_server_has_leader
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The member {{ $labels.instance }} is running out of file descriptors.
          description: Raise its limit on open files, or find the client that leaks connections.
          runbook: See "A member is slow" in Quoin's operating manual.
      - alert: QuoinAlarmRaised
        expr: max by (namespace, job, alarm_type) (etcd_debugging_server_alarms) == 1
        labels:
          severity: critical
        annotations:
          summary: The alarm {{ $labels.alarm_type }} stops the writes to {{ $labels.job }}.
          description: Run "quoinctl doctor", which names the member and prints the commands. After NOSPACE, writes resume once a compaction or a larger quota has freed enough space and the alarm is disarmed.
          runbook: See "Alarms" in Quoin's operating manual.
      - alert: QuoinQuotaNearlyUsed
        # etcd counts its file.
        expr: max by (namespace, job) ((quoin_quota_used_bytes or etcd_mvcc_db_total_size_in_bytes) / (etcd_server_quota_backend_bytes > 0)) > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The data of {{ $labels.job }} takes {{ $value | humanizePercentage }} of the quota.
          description: Writes stop at 100%. Delete keys and compact, set --auto-compaction-retention, or raise --quota-backend-bytes. An etcd member also needs a defragmentation.
          runbook: See "Alarms" in Quoin's operating manual.
      - alert: QuoinMemoryNearlyUsed
        expr: quoin_memory_needed_bytes and (quoin_data_memory_bytes + quoin_watcher_memory_bytes + (quoin_connection_memory_bytes or 0 * quoin_data_memory_bytes)) / quoin_data_memory_limit_bytes > 0.75
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Data and clients are outgrowing the memory of {{ $labels.instance }}, which needs {{ $value | humanize1024 }}B.
          description: Writes stop when the data no longer fits. Give the members that much memory, delete keys and compact, or find the client that leaks watchers or connections. If the members already have that much memory, "quoinctl doctor" shows the size of the JavaScript heap that they need.
          runbook: See "Memory" in Quoin's operating manual.
      - alert: QuoinMemoryStaysHigh
        expr: quoin_anonymous_memory_bytes / quoin_memory_bytes > 0.85
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The process of {{ $labels.instance }} holds {{ $value | humanizePercentage }} of its memory.
          description: The kernel may kill it when it reaches its memory limit. Give it more memory. If "quoinctl doctor" shows that data and clients account for little of it, restart it while the others are healthy, and look for a leak.
          runbook: See "Memory stays high" in Quoin's operating manual.
      - alert: QuoinMemberWithdrawn
        expr: quoin_withdrawn_memory_needed_bytes > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The member {{ $labels.instance }} has withdrawn (stopped serving) for lack of memory, and needs {{ $value | humanize1024 }}B.
          description: It does not vote and uploads no backup, so another failure may stop the cluster. Give it that much memory, and it resumes automatically. Its log and "quoinctl doctor" show whether it also needs a larger JavaScript heap.
          runbook: See "A member has withdrawn" in Quoin's operating manual.
      - alert: QuoinFilesRepaired
        expr: time() - quoin_automatic_action_last_timestamp_seconds{action=~"repair-.+"} < 3600
        labels:
          severity: warning
        annotations:
          summary: The member {{ $labels.instance }} has repaired damaged files.
          description: Run "quoinctl doctor" to see what was damaged. Check the kernel log, and replace the disk if it happens again.
          runbook: See "Damaged files" in Quoin's operating manual.
  - name: quoin-host
    rules:
      - alert: QuoinMemberRestarts
        expr: |-
          changes(process_start_time_seconds[1h]) >= 3
          and on (namespace, job, instance) max_over_time(etcd_server_has_leader[1h])
        labels:
          severity: warning
        annotations:
          summary: The member {{ $labels.instance }} has restarted {{ $value }} times in an hour.
          description: Read the end of its log from before the last restart. If that gives no reason, check whether it was killed for lack of memory or by a liveness probe.
          runbook: See "A member keeps restarting" in Quoin's operating manual.
      - alert: QuoinDiskFillingUp
        expr: |-
          quoin_disk_free_bytes < 0.5 * quoin_disk_size_bytes
          and predict_linear(quoin_disk_free_bytes[1h], 4 * 3600) < 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The {{ $labels.volume }} volume of {{ $labels.instance }} has {{ $value | humanize1024 }}B free, and will be full within four hours at this rate.
          description: Find out what is growing. If it is the database, delete keys, compact and defragment. Otherwise delete other files, or enlarge the volume.
          runbook: See "A full disk" in Quoin's operating manual.
      # A repair needs free space of twice the database's size. A member that is waiting does not report that size.
      - alert: QuoinDiskSpaceLow
        expr: |-
          quoin_disk_free_bytes < 0.2 * quoin_disk_size_bytes
          unless quoin_disk_free_bytes >= on (namespace, job, instance) group_left ()
            (2 ^ 30 + 2 * max by (namespace, job, instance) (etcd_mvcc_db_total_size_in_bytes or 0 * quoin_disk_size_bytes))
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The {{ $labels.volume }} volume of {{ $labels.instance }} has only {{ $value | humanize1024 }}B free.
          description: There may not be enough space for a repair or a defragmentation. Enlarge the volume, or delete other files on it. "quoinutl copies list" shows the preserved data directories, which hold old data of the member.
          runbook: See "A full disk" in Quoin's operating manual.
      - alert: QuoinDiskNearlyFull
        expr: quoin_disk_free_bytes < 0.1 * quoin_disk_size_bytes and quoin_disk_free_bytes < 2 ^ 28
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The {{ $labels.volume }} volume of {{ $labels.instance }} has only {{ $value | humanize1024 }}B free.
          description: The member stops when the volume is full. Enlarge the volume, or delete other files on it. "quoinutl copies list" shows the preserved data directories, which hold old data of the member.
          runbook: See "A full disk" in Quoin's operating manual.
      # A short-lived certificate is renewed automatically, so it is reported only in the last part of its life.
      - alert: QuoinCertificateExpiresSoon
        expr: |-
          quoin_certificate_expiry_timestamp_seconds - time() < 30 * 86400
          and quoin_certificate_expiry_timestamp_seconds - time()
            < 0.25 * (quoin_certificate_expiry_timestamp_seconds - quoin_certificate_start_timestamp_seconds)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A certificate in --{{ $labels.flag }} of {{ $labels.instance }} {{ if gt $value 0.0 }}expires in {{ $value | humanizeDuration }}{{ else }}has expired{{ end }}.
          description: Write a new certificate to the same file. The member uses it without a restart. Remove an old CA from its bundle once nothing depends on it.
          runbook: See "A certificate expires" in Quoin's operating manual.
      - alert: QuoinCertificateExpiring
        expr: |-
          quoin_certificate_expiry_timestamp_seconds - time() < 3 * 86400
          and quoin_certificate_expiry_timestamp_seconds - time()
            < 0.1 * (quoin_certificate_expiry_timestamp_seconds - quoin_certificate_start_timestamp_seconds)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: A certificate in --{{ $labels.flag }} of {{ $labels.instance }} {{ if gt $value 0.0 }}expires in {{ $value | humanizeDuration }}{{ else }}has expired{{ end }}.
          description: Connections that verify an expired certificate fail. Write a new one to the same file now. The member uses it without a restart.
          runbook: See "A certificate expires" in Quoin's operating manual.
  - name: quoin-membership
    rules:
      - alert: QuoinVotersMissing
        expr: min by (namespace, job, member) (quoin_wanted_member_missing) == 1
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: The desired member {{ $labels.member }} is not a voter of {{ $labels.job }}.
          description: The cluster has fewer replicas than desired. Start the member. If it is already running, run "quoinctl doctor" with its endpoint to see why it does not join.
          runbook: See "The members are not the wanted ones" in Quoin's operating manual.
      - alert: QuoinListsDiffer
        expr: count by (namespace, job) (count by (namespace, job, wanted_digest) (quoin_member_info{wanted_digest!=""})) > 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The members of {{ $labels.job }} have {{ $value }} different lists of desired members.
          description: Give every member the same --initial-cluster and the same cluster size.
          runbook: See "The members are not the wanted ones" in Quoin's operating manual.
      - alert: QuoinHistoriesDiffer
        expr: count by (namespace, job) (count by (namespace, job, cluster_id, history) (quoin_member_info{history!=""})) > 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: The members of {{ $labels.job }} belong to {{ $value }} separate clusters.
          description: This can happen after a second bootstrap, a restore, or a start with --force-new-cluster. Each cluster may accept writes that the others lack. Delete nothing, and run "quoinctl doctor" with the endpoints of all members.
          runbook: See "Members disagree about their cluster" in Quoin's operating manual.
      - alert: QuoinConflict
        expr: max_over_time(quoin_conflicts[2m]) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The member {{ $labels.instance }} refuses another process (conflict {{ $labels.kind }}).
          description: The other process belongs to a separate cluster, or has the name or ID of an existing member. Delete nothing, and run "quoinctl doctor" with the endpoints of all members.
          runbook: See "Members disagree about their cluster" in Quoin's operating manual.
      - alert: QuoinForcedStart
        expr: quoin_forced_start == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The member {{ $labels.instance }} still runs with --force-new-cluster.
          description: Remove the flag and restart the member, because each start with it turns the member into a separate cluster.
          runbook: See "Members disagree about their cluster" in Quoin's operating manual.
      - alert: QuoinMemberStuck
        expr: quoin_member_phase{phase=~"waiting|repairing"} == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The member {{ $labels.instance }} has been {{ $labels.phase }} for 15 minutes.
          description: Read its log, or /readyz on its metrics port. Both give the reason and what you can do about it.
          runbook: See "A member waits or repairs" in Quoin's operating manual.
      - alert: QuoinRepairsRepeat
        expr: quoin_recoveries >= 3
        labels:
          severity: critical
        annotations:
          summary: The member {{ $labels.instance }} has needed {{ $value }} repairs in short succession. Its disk may be failing.
          description: Check the kernel log for I/O errors, and replace the disk.
          runbook: See "A member waits or repairs" in Quoin's operating manual.
  - name: quoin-backup
    rules:
      - alert: QuoinBackupUnrestorable
        expr: >-
          max by (namespace, job, cause) (
            (quoin_backup_unrestorable == 1 and ignoring (cause, detail) quoin_backup_uploader == 1)
            or (quoin_backup_unrestorable == 1 unless on (namespace, job) quoin_backup_unrestorable == 0)
          )
        labels:
          severity: critical
        annotations:
          summary: 'The backup of {{ $labels.job }} cannot be restored (cause: {{ $labels.cause }}).'
          description: Uploads may still succeed. Run "quoinctl doctor" for the remedy, and save snapshots until it is fixed.
          runbook: See "The backup cannot be restored" in Quoin's operating manual.
      - alert: QuoinBackupBehind
        expr: min by (namespace, job) (quoin_backup_lag_seconds - quoin_backup_interval_seconds) > 60
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: The backup of {{ $labels.job }} is {{ $value | humanizeDuration }} behind.
          description: Newer writes are not in the archive. The leader logs the cause with the message "the backup failed; retrying". Once that is fixed, the backup catches up.
          runbook: See "The backup is behind" in Quoin's operating manual.
      - alert: QuoinBackupFailing
        expr: quoin_backup_failing == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: A backup task of {{ $labels.instance }} keeps failing.
          description: The member logs the cause with the message "the backup failed; retrying". Check the address, the credentials and the free space of the archive.
          runbook: See "The backup is behind" in Quoin's operating manual.
      - alert: QuoinBackupDamaged
        expr: max by (namespace, job) (quoin_backup_damaged) == 1
        labels:
          severity: critical
        annotations:
          summary: The scheduled verification found damage in the backup of {{ $labels.job }}.
          description: Run "quoinutl backup verify" to see what can still be restored.
          runbook: See "The backup is behind" in Quoin's operating manual.
      - alert: QuoinBackupNotVerified
        expr: max by (namespace, job) (quoin_backup_verification_skipped) == 1
        labels:
          severity: warning
        annotations:
          summary: The scheduled verification of the backup of {{ $labels.job }} was skipped.
          description: The member has too little memory for it, or an object that it needs is in cold storage. Run "quoinctl doctor" for the remedy.
          runbook: See "The backup is behind" in Quoin's operating manual.
      - alert: QuoinAuditLogLosesLines
        expr: quoin_audit_failing == 1 or increase(quoin_audit_lines_dropped_total[10m]) > 0
        labels:
          severity: warning
        annotations:
          summary: The audit log of {{ $labels.instance }} cannot be written, or has lost lines.
          description: Free some disk space on its volume, and check that its directory exists, or that the program that reads it is running.
          runbook: See "The audit log loses lines" in Quoin's operating manual.
      - alert: QuoinBackupForked
        expr: max by (namespace, job) (quoin_backup_forked or quoin_standby_forked) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Two clusters have written to the backup of {{ $labels.job }}.
          description: Find the other cluster with "quoinutl backup list", and give it its own --backup-url.
          runbook: See "The backup is behind" in Quoin's operating manual.
      - alert: QuoinBackupLost
        expr: max by (namespace, job) (quoin_backup_timeline_lost) == 1
        labels:
          severity: warning
        annotations:
          summary: The earlier backup of {{ $labels.job }} has vanished. Its volume may not be mounted.
          description: Check that the volume is mounted, and that nothing else deletes objects in the archive.
          runbook: See "The backup is behind" in Quoin's operating manual.
      - alert: QuoinBackupClock
        expr: quoin_backup_clock_suspect == 1
        labels:
          severity: warning
        annotations:
          summary: The clock of {{ $labels.instance }} has jumped, or differs from the clock of the backup's bucket or previous uploader.
          description: Check its time synchronization. To restore a state from around the time of the jump, give a revision instead of a time.
          runbook: See "The backup is behind" in Quoin's operating manual.
      - alert: QuoinStandbyBehind
        expr: quoin_standby_lag_seconds > 180 or quoin_standby_failing == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The standby {{ $labels.instance }} does not keep up with its archive.
          description: Read its log, and check that it reaches the archive and that the cluster still uploads.
          runbook: See "The backup is behind" in Quoin's operating manual.
