/** Wires a member's continuous backup. This file is loaded only if `--backup-url` is set. */

import type { LogSink } from '../../../base/platform/index.ts';
import type { Exposition } from '../../../member/api/index.ts';
import { type BackupStatus, Source, Uploader } from '../../../member/backup/index.ts';
import type { Closing, OwnReport } from '../../../member/lifecycle/index.ts';
import type { Routes } from '../../../member/peer/index.ts';
import type { Member } from '../../../member/server/index.ts';
import type { BackupConfig } from '../../config/backup.ts';
import { FileLocalState } from '../../node/backup/local-state.ts';
import { systemRandom } from '../../node/random.ts';
import type { ReloadingFiles } from '../../node/tls/reloading-files.ts';
import { peerPolls } from '../peer-network.ts';
import { openConfigured } from './existing-backup.ts';
import { askLeader, askPeers, type PeerReport } from './peer-reports.ts';
import { verifyInProcess } from './verify-process.ts';

export interface BackupParts {
  readonly member: Member;
  readonly report: OwnReport;
  readonly peerTls: ReloadingFiles;
  readonly routes: Routes;
  readonly log: LogSink;
  readonly closing: Closing;
}

export interface MemberBackup {
  /** Called once the member is ready. */
  start(): void;
  writeMetrics(out: Exposition): void;
}

/**
 * Reads the key file, and begins to record. The member must not have been started, and stops after the backup.
 * `memberDir` is undefined if its data is in memory.
 */
export async function openBackup(
  config: NonNullable<BackupConfig['backup']>,
  memberDir: string | undefined,
  { member, report, peerTls, routes, log, closing }: BackupParts,
): Promise<MemberBackup> {
  const archive = await openConfigured(config, { isPatient: false });
  const local = new FileLocalState(memberDir, member.options.clusterId);
  const stopping = new AbortController();
  const peerClient = peerPolls(peerTls, routes);
  const uploader = new Uploader({
    archive,
    source: new Source(member, local.progress),
    local,
    log,
    random: systemRandom,
    settings: config,
    verify: (timeline) =>
      verifyInProcess(config, timeline, memberDir, member.storageChecks.memory, stopping.signal),
    history: () => report.incarnation?.id,
    askLeader: () => askLeader(member, peerClient),
    askPeers: () => askPeers(member, peerClient),
  });
  report.backup = (): PeerReport => ({ timeline: uploader.timeline, upload: uploader.report() });
  closing.add(async () => {
    await uploader.stop();
    stopping.abort();
    peerClient.close();
  });
  return {
    start: () => uploader.start(),
    writeMetrics: (out) => writeBackupMetrics(out, uploader.status, config),
  };
}

function writeSettings(
  gauge: (name: string, help: string, value: number | boolean) => void,
  { intervalMs, keyFile, clusterFile, credentialsProblem }: NonNullable<BackupConfig['backup']>,
): void {
  gauge('interval_seconds', 'How often new changes are uploaded.', intervalMs / 1000);
  gauge('encrypted', 'Whether this member encrypts what it uploads.', Boolean(keyFile || clusterFile));
  gauge(
    'credentials_unclear',
    'Whether the file of --backup-credentials has a line that may be misread.',
    credentialsProblem !== undefined,
  );
}

export function writeBackupMetrics(
  out: Exposition,
  status: BackupStatus,
  config: NonNullable<BackupConfig['backup']>,
): void {
  const gauge = (name: string, help: string, value: number | boolean): void =>
    out.gauge(`quoin_backup_${name}`, help, Number(value));
  const counter = (name: string, help: string, value: number): void =>
    out.counter(`quoin_backup_${name}`, help, value);
  const lagSeconds = Math.max(Date.now() - status.safeTime, 0) / 1000;
  gauge(
    'lag_seconds',
    'Seconds since the latest time up to which this member knows that all changes are uploaded. Use the lowest value among the members, and also check quoin_backup_unrestorable.',
    lagSeconds,
  );
  writeSettings(gauge, config);
  gauge('uploader', 'Whether this member is the one that uploads.', status.isUploader);
  gauge('failing', "Whether this member's last attempt at a backup task has failed.", status.errors.size > 0);
  const { restoreFault, isRestorable } = status;
  if (restoreFault !== undefined || isRestorable) {
    out.series(
      'quoin_backup_unrestorable',
      'gauge',
      '1 if a restore by this member would fail; the labels give the cause. 0 if the member has found the archive restorable. Absent if it has found neither. A 0 from one member overrules a 1 from any member except the uploader.',
      [
        [
          { cause: restoreFault?.cause ?? 'none', detail: restoreFault?.detail ?? '' },
          Number(restoreFault !== undefined),
        ],
      ],
    );
  }
  gauge(
    'base_timestamp_seconds',
    'Time of the newest base snapshot that this member knows of.',
    status.baseTime / 1000,
  );
  gauge('buffered_bytes', 'Memory that holds log entries for the archive.', status.bufferedBytes);
  counter(
    'uploaded_bytes_total',
    'Bytes of log segments that this member has uploaded.',
    status.uploadedBytes,
  );
  counter('failures_total', 'Failed attempts at backup tasks.', status.failures);
  counter('gaps_total', 'Gaps in the archive that this member has recorded.', status.gaps);
  gauge('forked', 'Whether two clusters have written to the archive.', status.isForked);
  gauge(
    'timeline_lost',
    "Whether the cluster's previous timeline has vanished from the archive.",
    status.lostTimeline !== undefined,
  );
  gauge(
    'clock_suspect',
    "Whether this member's clock has stepped within a day, or differs from the previous uploader's or the bucket's.",
    status.isClockSuspect,
  );
  counter('clock_steps_total', "Steps of this member's clock.", status.clockSteps);
  gauge(
    'verification_skipped',
    'Whether this member has skipped the last scheduled verification, for lack of memory or because of cold storage.',
    status.skippedVerification !== undefined,
  );
  if (status.verification === undefined) return;
  gauge(
    'verified_timestamp_seconds',
    'Time of the last scheduled verification.',
    status.verification.time / 1000,
  );
  gauge('damaged', 'Whether the last scheduled verification found damage.', !status.verification.isIntact);
}
