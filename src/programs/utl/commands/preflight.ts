/** `preflight`: whether Quoin can take over the data directory of a stopped etcd member. It changes nothing. */

import { bytesText } from '../../../base/platform/index.ts';
import { type Inspection, inspectTakeover } from '../../../host/data-dir/takeover/inspect.ts';
import { QUOTA_BYTES_DEFAULT } from '../../../member/server/index.ts';
import { dataBytesOf, memoryRemark } from '../../tool/preflight-memory.ts';
import {
  checkPreflightFormat,
  concludePreflight,
  type PreflightReport,
  type Remark,
  takeoverSeconds,
} from '../../tool/preflight-report.ts';
import {
  DATABASE_GROWTH,
  repairBytes,
  repairRemark,
  sizeAlertRemark,
  smallDiskRemarks,
} from '../../tool/preflight-space.ts';
import { badArguments, type Command, flag } from '../command.ts';
import { FOLDER_FLAGS } from '../data-dir/folders.ts';

export const preflight: Command = {
  operands: '--data-dir {data dir}',
  example: 'preflight --data-dir /var/lib/etcd',
  flags: [
    flag('autopilot', 'bool', false, 'Quoin will run with --autopilot'),
    flag('v2-deprecation', 'string', '', 'The value of this flag with which Quoin will run'),
    ...FOLDER_FLAGS,
  ],
  required: ['data-dir'],
  async run(call) {
    if (call.args.length > 0) throw badArguments('preflight takes no argument: use --data-dir');
    checkPreflightFormat(call.format);
    call.log.progress?.show('reading the data directory');
    const inspection = await inspectTakeover(
      call.text('data-dir'),
      call.text('wal-dir'),
      call.is('autopilot'),
      call.text('v2-deprecation'),
    ).finally(() => call.log.progress?.clear());
    concludePreflight(reportOf(inspection, call.text('wal-dir')), call.format, (line) => console.log(line));
  },
};

function reportOf(inspection: Inspection, walDir: string): PreflightReport {
  const { layout, etcd } = inspection;
  if (etcd === undefined)
    return { facts: [layout.dataDir], blockers: blockersOf(inspection), warnings: [], needs: [] };
  const { identity, membership } = etcd.taken;
  const { cluster, confState, clusterVersion } = membership;
  const namesOf = (ids: readonly bigint[]): string =>
    ids
      .map((id) => cluster.get(id)?.name || id.toString(16))
      .sort()
      .join(', ');
  const peers = {
    code: 'peers-unchecked',
    message:
      'The other members were not checked. Run `quoinctl preflight --endpoints=...` while the cluster is up.',
  };
  const removed = {
    code: 'member-removed',
    message:
      'The member was removed from its cluster. The autopilot moves its data to a preserved data directory, and joins as a new member.',
  };
  return {
    facts: [
      `${layout.dataDir}: member ${namesOf([identity.memberId])} of cluster ${identity.clusterId.toString(16)}, cluster version ${clusterVersion || 'not set'}`,
      `Voters: ${namesOf(confState.voters)}. Learners: ${namesOf(confState.learners) || 'none'}.`,
    ],
    blockers: etcd.space
      .filter(({ neededBytes, freeBytes }) => neededBytes > freeBytes)
      .map(({ dirs, neededBytes, freeBytes }) => ({
        code: 'no-space',
        message: `${dirs[0]} has ${bytesText(freeBytes)} free, and the in-place migration may need ${bytesText(neededBytes)}.`,
      })),
    warnings: [
      ...etcd.warnings.map((message) => ({ code: 'v2-keys', message: `${message}.` })),
      ...(cluster.isRemoved(identity.memberId) ? [removed] : []),
      ...(cluster.list().length > 1 ? [peers] : []),
      ...repairShortage(etcd.databaseBytes, etcd.space[0]!),
      ...quotaShortage(etcd.databaseBytes, etcd.space[0]!),
    ],
    needs: [
      ...etcd.space.map(({ dirs, neededBytes, freeBytes }) => ({
        code: 'disk',
        message: `Free disk space: up to ${bytesText(neededBytes)} in ${dirs[0]}, which ${Number.isFinite(freeBytes) ? `has ${bytesText(freeBytes)}` : 'reports no size'}.`,
      })),
      repairRemark(etcd.databaseBytes, 0),
      sizeAlertRemark(DATABASE_GROWTH * etcd.databaseBytes, 0),
      memoryRemark(dataBytesOf(etcd.counts), 'with the present data'),
      { code: 'time', message: `Time: about ${takeoverSeconds(etcd.databaseBytes)} s.` },
      {
        code: 'flags',
        message: `Flags: the same as etcd's${walDir === '' ? '' : `, including --wal-dir=${walDir}`}.`,
      },
    ],
  };
}

type Disk = { readonly dirs: readonly string[]; readonly freeBytes: number };

/**
 * `disk` is that of the database. The space of etcd's file counts as free, because the file can be deleted after the
 * in-place migration.
 */
function repairShortage(databaseBytes: number, disk: Disk): Remark[] {
  const neededBytes = repairBytes(databaseBytes) - databaseBytes;
  if (disk.freeBytes >= neededBytes) return [];
  return [
    {
      code: 'no-room-for-repair',
      message: `${disk.dirs[0]} has ${bytesText(disk.freeBytes)} free. A later repair may not fit with less than ${bytesText(neededBytes)}.`,
    },
  ];
}

/** The files do not say which quota the member has. */
function quotaShortage(databaseBytes: number, { dirs, freeBytes }: Disk): Remark[] {
  return smallDiskRemarks(dirs[0]!, freeBytes + databaseBytes, QUOTA_BYTES_DEFAULT, 'the default');
}

function blockersOf({ layout, contents, blockers, isEtcdRunning }: Inspection): Remark[] {
  if (isEtcdRunning) {
    return [
      {
        code: 'etcd-running',
        message: `etcd is running on ${layout.dataDir}. Stop it, or check the running cluster with \`quoinctl preflight --endpoints=...\`.`,
      },
    ];
  }
  if (blockers.length > 0) return blockers.map((message) => ({ code: 'data-refused', message }));
  const found = {
    quoin: 'It already holds a Quoin member.',
    switching: 'A migration between etcd and Quoin was interrupted. Start Quoin to finish it.',
  }[String(contents)];
  return [
    {
      code: 'no-etcd-data',
      message: `${layout.dataDir} does not hold an etcd member. ${found ?? 'Check --data-dir and --wal-dir.'}`,
    },
  ];
}
