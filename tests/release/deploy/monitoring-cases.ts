/** For each alert, the series that fire it and those that do not, and what it then says. */

export interface AlertCase {
  /** By `NAME,LABEL=...`, in promtool's notation with a sample per minute. The job is "quoin", and the instance "a" unless given. */
  readonly series: Readonly<Record<string, readonly [good: string, bad: string]>>;
  /** The alert's labels after 30 minutes, besides its job, namespace and severity. */
  readonly labels: Readonly<Record<string, string>>;
  readonly summary: string;
}

const A = { instance: 'a' };
const DAY = 86_400;
const GIB = 2 ** 30;
const steady = (good: number, bad = good) => [`${good}x40`, `${bad}x40`] as const;
const OFF_ON = steady(0, 1);
const one = (series: AlertCase['series'], labels: AlertCase['labels'], summary: string): AlertCase => ({
  series,
  labels,
  summary,
});

const FREE = 'quoin_disk_free_bytes,volume="data"';
const SIZE = 'quoin_disk_size_bytes,volume="data"';
const DATA_VOLUME = { ...A, volume: 'data' };
const PEER_C = 'etcd_network_active_peers,Local="1a",Remote="3c"';

const PAGES = 'etcd_mvcc_db_total_size_in_use_in_bytes';
const FILE = 'etcd_mvcc_db_total_size_in_bytes';
const NODE = { 'nodejs_version_info,version="v24"': steady(1) };
const quota = (series: AlertCase['series']): AlertCase =>
  one(
    { etcd_server_quota_backend_bytes: steady(100), ...series },
    {},
    'The data of quoin takes 90% of the quota.',
  );

/** The seconds that are left after 30 minutes, and the lifetimes. */
function certificate(
  flag: string,
  left: readonly [number, number],
  life: readonly [number, number],
): AlertCase['series'] {
  const [good, bad] = [1800 + left[0], 1800 + left[1]];
  return {
    [`quoin_certificate_expiry_timestamp_seconds,flag="${flag}"`]: steady(good, bad),
    [`quoin_certificate_start_timestamp_seconds,flag="${flag}"`]: steady(good - life[0], bad - life[1]),
  };
}

export const CASES: Readonly<Record<string, readonly AlertCase[]>> = {
  QuoinNoLeader: [one({ etcd_server_has_leader: steady(1, 0) }, A, 'The member a has no leader.')],
  QuoinClusterDown: [
    one({ etcd_server_has_leader: ['1x40', '1x20 stale'] }, {}, 'No member of quoin can be scraped.'),
  ],
  QuoinMemberDown: [
    // c is cut off, and reports a as down.
    one(
      {
        [PEER_C]: ['1x27 0x12', '1x20 0x19'],
        'etcd_network_active_peers,instance="c",Local="3c",Remote="1a"': ['1x27 0x12', '1x20 0x19'],
        etcd_server_has_leader: steady(1),
        'etcd_server_has_leader,instance="c"': steady(0),
        'quoin_peer_info,Remote="3c",member="c"': steady(1),
        'quoin_peer_info,instance="c",Remote="3c",member="c"': steady(1),
      },
      { Remote: '3c', member: 'c' },
      'The member c (3c) of quoin is down or cut off.',
    ),
    // An etcd member keeps reporting a peer that was removed, which Quoin no longer knows.
    one(
      {
        [PEER_C]: steady(0),
        'etcd_network_known_peers,instance="b",Remote="1a"': steady(1),
        'etcd_network_known_peers,instance="b",Remote="3c"': ['1x10 stale', '1x40'],
        etcd_server_has_leader: steady(1),
      },
      { Remote: '3c' },
      'The member 3c of quoin is down or cut off.',
    ),
    // Nobody has a leader, and nobody reports names.
    one(
      { [PEER_C]: steady(1, 0), etcd_server_has_leader: steady(1, 0) },
      { Remote: '3c' },
      'The member 3c of quoin is down or cut off.',
    ),
  ],
  QuoinMemberNotScraped: [
    // d is not scraped either, but it is down.
    one(
      {
        [PEER_C]: steady(1),
        'etcd_network_active_peers,Local="1a",Remote="4d"': steady(0),
        'quoin_peer_info,Remote="3c",member="c"': steady(1),
        'quoin_peer_info,Remote="4d",member="d"': steady(1),
        'etcd_server_id,server_id="1a"': steady(1),
        'etcd_server_id,instance="c",server_id="3c"': ['1x40', '1x5 stale'],
      },
      { Remote: '3c', member: 'c' },
      'The member c of quoin runs, but is not scraped.',
    ),
  ],
  QuoinLinkBroken: [
    // A detour of a minute is not reported.
    one(
      {
        'quoin_network_peer_detour,To="2b",Via="3c"': ['_x29 1 1 stale', '_x20 1x19'],
        'quoin_peer_info,Remote="2b",member="b"': steady(1),
        'quoin_peer_info,Remote="3c",member="c"': steady(1),
        'quoin_peer_info,instance="c",Remote="3c",member="c"': steady(1),
      },
      { ...A, To: '2b', Via: '3c', member: 'b', relay: 'c' },
      'The member a reaches b only through c.',
    ),
  ],
  QuoinLeaderChanges: [
    one(
      { etcd_server_leader_changes_seen_total: ['0x20 3x19', '0+1x40'] },
      {},
      'The leader of quoin changes often.',
    ),
  ],
  QuoinProposalsFail: [
    one({ etcd_server_proposals_failed_total: ['0x20 100x19', '0+1x40'] }, A, 'Writes keep failing on a.'),
  ],
  QuoinSlowDisk: [
    one(
      {
        'etcd_disk_wal_fsync_duration_seconds_bucket,le="0.064"': ['0+100x40', '0+50x40'],
        'etcd_disk_wal_fsync_duration_seconds_bucket,le="0.512"': ['0+100x40', '0+100x40'],
        'etcd_disk_wal_fsync_duration_seconds_bucket,le="+Inf"': ['0+100x40', '0+100x40'],
      },
      A,
      'The disk of a is slow.',
    ),
  ],
  QuoinDiskStalled: ['wal_fsync_pending', 'wal_lag', 'backend_commit_pending'].map((sign) =>
    one({ [`quoin_disk_${sign}_seconds`]: steady(3, 20) }, A, 'The disk of a has been stalled for 20s.'),
  ),
  QuoinSlowApply: [
    one({ etcd_server_slow_apply_total: ['0+1x40', '0+60x40'] }, A, 'Many requests are slow to apply on a.'),
  ],
  // Other programs have the metrics of a process too, and must not fire these alerts.
  QuoinEventLoopBusy: [
    one(
      { nodejs_eventloop_lag_p99_seconds: steady(1), etcd_server_has_leader: ['_', '1x40'] },
      A,
      'The member a is short of CPU time.',
    ),
  ],
  QuoinFewDescriptors: [
    one(
      { process_open_fds: steady(9), process_max_fds: steady(10), etcd_server_has_leader: ['_', '1x40'] },
      A,
      'The member a is running out of file descriptors.',
    ),
  ],
  QuoinMemberRestarts: [
    one(
      { process_start_time_seconds: ['0+1x40', '1x5 2x5 3x5 4x25'], etcd_server_has_leader: ['_', '1x40'] },
      A,
      'The member a has restarted 3 times in an hour.',
    ),
    // One upgrade is no reason. A member that is down between its crashes still counts.
    one(
      {
        process_start_time_seconds: ['1x20 2x19', '1 stale 2 stale 3 stale 4 stale 5 stale'],
        etcd_server_has_leader: ['1x40', '1 stale'],
      },
      A,
      'The member a has restarted 4 times in an hour.',
    ),
  ],
  QuoinAlarmRaised: [
    one(
      { 'etcd_debugging_server_alarms,alarm_type="NOSPACE"': ['1x20 stale', '1x40'] },
      { alarm_type: 'NOSPACE' },
      'The alarm NOSPACE stops the writes to quoin.',
    ),
  ],
  QuoinQuotaNearlyUsed: [
    quota({ quoin_quota_used_bytes: steady(90), etcd_server_quota_backend_bytes: steady(0, 100) }),
    quota({ quoin_quota_used_bytes: steady(70, 90), [PAGES]: steady(105), [FILE]: steady(150), ...NODE }),
    // etcd counts its file, also beside a Quoin member.
    quota({ [PAGES]: steady(10), [FILE]: steady(70, 90), 'nodejs_version_info,instance="b"': steady(1) }),
  ],
  QuoinMemoryNearlyUsed: [
    one(
      {
        quoin_memory_needed_bytes: steady(GIB / 2),
        quoin_data_memory_bytes: steady(70),
        quoin_watcher_memory_bytes: steady(0),
        quoin_connection_memory_bytes: steady(0, 10),
        quoin_data_memory_limit_bytes: steady(100),
      },
      A,
      'Data and clients are outgrowing the memory of a, which needs 512MiB.',
    ),
    one(
      {
        quoin_memory_needed_bytes: steady(GIB / 2),
        quoin_data_memory_bytes: steady(70),
        quoin_watcher_memory_bytes: steady(0, 10),
        quoin_data_memory_limit_bytes: steady(100),
      },
      A,
      'Data and clients are outgrowing the memory of a, which needs 512MiB.',
    ),
  ],
  // Healthy: cached pages fill the rest; a short peak; peaks between collections; a member without the metric.
  QuoinMemoryStaysHigh: ['84x40', '40x22 99x17', '95x24 60 95x14', '_x40'].map((good) =>
    one(
      {
        quoin_anonymous_memory_bytes: [good, '90x40'],
        process_resident_memory_bytes: steady(99),
        quoin_data_memory_bytes: steady(1),
        quoin_memory_bytes: steady(100),
      },
      A,
      'The process of a holds 90% of its memory.',
    ),
  ),
  QuoinMemberWithdrawn: [
    one(
      { quoin_withdrawn_memory_needed_bytes: steady(0, GIB / 2) },
      A,
      'The member a has withdrawn (stopped serving) for lack of memory, and needs 512MiB.',
    ),
  ],
  QuoinFilesRepaired: [
    one(
      { 'quoin_automatic_action_last_timestamp_seconds,action="repair-log"': steady(-4000, 600) },
      { ...A, action: 'repair-log' },
      'The member a has repaired damaged files.',
    ),
  ],
  QuoinDiskFillingUp: [
    one(
      { [FREE]: [`${4 * GIB}-${GIB / 1024}x40`, `${4 * GIB}-${GIB / 32}x40`], [SIZE]: steady(8 * GIB) },
      DATA_VOLUME,
      'The data volume of a has 3.062GiB free, and will be full within four hours at this rate.',
    ),
  ],
  QuoinDiskSpaceLow: [
    // The same free space is enough for a small database, but not for a large one.
    one(
      {
        [FREE]: steady(10 * GIB),
        [SIZE]: steady(100 * GIB),
        etcd_mvcc_db_total_size_in_bytes: steady(GIB, 8 * GIB),
      },
      DATA_VOLUME,
      'The data volume of a has only 10GiB free.',
    ),
    // A member that waits does not report the size of its database.
    one(
      { [FREE]: steady(2 * GIB, GIB / 2), [SIZE]: steady(100 * GIB) },
      DATA_VOLUME,
      'The data volume of a has only 512MiB free.',
    ),
  ],
  QuoinDiskNearlyFull: [
    one(
      { [FREE]: steady(GIB / 8), [SIZE]: steady(GIB / 4, 8 * GIB) },
      DATA_VOLUME,
      'The data volume of a has only 128MiB free.',
    ),
  ],
  QuoinCertificateExpiresSoon: [
    // 20 days are much for a certificate of 30 days, and little for one of a year.
    one(
      certificate('peer-cert-file', [20 * DAY, 20 * DAY], [30 * DAY, 365 * DAY]),
      { ...A, flag: 'peer-cert-file' },
      'A certificate in --peer-cert-file of a expires in 20d 0h 0m 0s.',
    ),
    one(
      certificate('trusted-ca-file', [40 * DAY, -DAY], [3650 * DAY, 3650 * DAY]),
      { ...A, flag: 'trusted-ca-file' },
      'A certificate in --trusted-ca-file of a has expired.',
    ),
  ],
  QuoinCertificateExpiring: [
    one(
      certificate('cert-file', [DAY / 2, DAY / 2], [DAY, 365 * DAY]),
      { ...A, flag: 'cert-file' },
      'A certificate in --cert-file of a expires in 12h 0m 0s.',
    ),
    one(
      certificate('cert-file', [20 * DAY, -DAY], [365 * DAY, 365 * DAY]),
      { ...A, flag: 'cert-file' },
      'A certificate in --cert-file of a has expired.',
    ),
  ],
  QuoinVotersMissing: [
    one(
      {
        'quoin_wanted_member_missing,member="a"': steady(0),
        'quoin_wanted_member_missing,member="c"': ['0x25 1x14', '1x40'],
      },
      { member: 'c' },
      'The desired member c is not a voter of quoin.',
    ),
  ],
  QuoinListsDiffer: [
    one(
      {
        'quoin_member_info,wanted_digest="aa"': steady(1),
        'quoin_member_info,wanted_digest=""': steady(1),
        'quoin_member_info,wanted_digest="bb"': ['_x25 1x14', '1x40'],
      },
      {},
      'The members of quoin have 2 different lists of desired members.',
    ),
  ],
  QuoinHistoriesDiffer: [
    one(
      {
        'quoin_member_info,cluster_id="c",history="aa"': steady(1),
        'quoin_member_info,cluster_id="c",history=""': steady(1),
        'quoin_member_info,cluster_id="c",history="bb"': ['1x20 stale', '1x40'],
      },
      {},
      'The members of quoin belong to 2 separate clusters.',
    ),
  ],
  QuoinConflict: [
    one(
      { 'quoin_conflicts,kind="twin"': ['0x28 1 0x10', '1x40'] },
      { ...A, kind: 'twin' },
      'The member a refuses another process (conflict twin).',
    ),
  ],
  QuoinForcedStart: [
    one(
      { quoin_forced_start: ['0x20 1x19', '1x40'] },
      A,
      'The member a still runs with --force-new-cluster.',
    ),
  ],
  QuoinMemberStuck: [
    one(
      {
        'quoin_member_phase,phase="serving"': ['1x20 0x19', '0x40'],
        'quoin_member_phase,phase="waiting"': ['0x20 1x19', '1x40'],
      },
      { ...A, phase: 'waiting' },
      'The member a has been waiting for 15 minutes.',
    ),
  ],
  QuoinRepairsRepeat: [
    one(
      { quoin_recoveries: steady(2, 4) },
      A,
      'The member a has needed 4 repairs in short succession. Its disk may be failing.',
    ),
  ],
  QuoinBackupUnrestorable: [
    one(
      // b overrules a, which does not upload.
      {
        'quoin_backup_unrestorable,cause="denied"': steady(1),
        'quoin_backup_unrestorable,instance="b",cause="none"': ['0x40', '0x20 stale'],
      },
      { cause: 'denied' },
      'The backup of quoin cannot be restored (cause: denied).',
    ),
    one(
      // Nobody overrules the uploader.
      {
        'quoin_backup_unrestorable,cause="denied"': steady(1),
        quoin_backup_uploader: OFF_ON,
        'quoin_backup_unrestorable,instance="b",cause="none"': steady(0),
      },
      { cause: 'denied' },
      'The backup of quoin cannot be restored (cause: denied).',
    ),
  ],
  QuoinBackupBehind: [
    one(
      { quoin_backup_lag_seconds: steady(200), quoin_backup_interval_seconds: steady(300, 1) },
      {},
      'The backup of quoin is 3m 19s behind.',
    ),
  ],
  QuoinBackupFailing: [
    one({ quoin_backup_failing: ['0x20 1x19', '1x40'] }, A, 'A backup task of a keeps failing.'),
  ],
  QuoinBackupDamaged: [
    one(
      { quoin_backup_damaged: OFF_ON },
      {},
      'The scheduled verification found damage in the backup of quoin.',
    ),
  ],
  QuoinBackupNotVerified: [
    one(
      { quoin_backup_verification_skipped: OFF_ON },
      {},
      'The scheduled verification of the backup of quoin was skipped.',
    ),
  ],
  QuoinAuditLogLosesLines: [
    one({ quoin_audit_failing: OFF_ON }, A, 'The audit log of a cannot be written, or has lost lines.'),
  ],
  QuoinBackupForked: [
    one({ quoin_backup_forked: OFF_ON }, {}, 'Two clusters have written to the backup of quoin.'),
  ],
  QuoinBackupLost: [
    one(
      { quoin_backup_timeline_lost: OFF_ON },
      {},
      'The earlier backup of quoin has vanished. Its volume may not be mounted.',
    ),
  ],
  QuoinBackupClock: [
    one(
      { quoin_backup_clock_suspect: OFF_ON },
      A,
      "The clock of a has jumped, or differs from the clock of the backup's bucket or previous uploader.",
    ),
  ],
  QuoinStandbyBehind: [
    one(
      { quoin_standby_lag_seconds: steady(60, 600) },
      A,
      'The standby a does not keep up with its archive.',
    ),
  ],
};
