# Prometheus alerting rules for Quoin. They assume that the members of one cluster share the labels `namespace` and `job`.
groups:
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
      - alert: QuoinStandbyBehind
        expr: quoin_standby_lag_seconds > 180 or quoin_standby_failing == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The standby {{ $labels.instance }} does not keep up with its archive.
          runbook: docs/OPERATING.md#the-backup-is-behind
