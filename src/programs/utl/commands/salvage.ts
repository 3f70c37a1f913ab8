/** `salvage`: the intact records of a damaged member as a snapshot file, and a list of what is lost or uncertain. */
import { resolve } from 'node:path';
import { isFileProblem } from '../../../host/data-dir/takeover/inspect.ts';
import { isBelow } from '../../../host/data-dir/takeover/layout.ts';
import { CommandError } from '../../tool/command-error.ts';
import { goQuoted } from '../../tool/go-text.ts';
import { badArguments, type Command, flag } from '../command.ts';
import { FOLDER_FLAGS, lockFolders, memberFolders, NEWEST_LOG_FLAG } from '../data-dir/folders.ts';
import { COPY_FLAG, chosenFolders } from '../data-dir/with-copies.ts';
import { writeSnapshotFile } from '../data-dir/write-snapshot.ts';
import { checkListFormat } from '../output.ts';
import { LOST_LEASE_TTL_SECONDS, type SalvageReport, salvageMember } from '../salvage/salvage.ts';

export const salvage: Command = {
  operands: '<filename> --data-dir {data dir}',
  example: 'salvage salvaged.db --data-dir /var/lib/quoin',
  flags: [
    COPY_FLAG,
    ...FOLDER_FLAGS,
    flag(
      'disable-auth',
      'bool',
      false,
      'Switch authentication off in the snapshot, so that lost users can be added again',
    ),
    NEWEST_LOG_FLAG,
  ],
  required: ['data-dir'],
  async run(call) {
    const [path] = call.args;
    if (path === undefined || call.args.length !== 1)
      throw badArguments('salvage requires exactly one argument');
    checkListFormat(call.format);
    const folders = await memberFolders(call.text('data-dir'), call.text('wal-dir'));
    if ([folders.memberDir, folders.walDir].some((folder) => isBelow(resolve(path), folder)))
      throw badArguments(`${path} is among the member's own files: name a file elsewhere`);
    const options = {
      entries: call.is('newest-log') ? 'all' : 'committed',
      disablesAuth: call.is('disable-auth'),
      progress: call.log.progress,
    } as const;
    const lock = await lockFolders(folders, call, { isReader: true });
    try {
      const source = await chosenFolders(call, folders);
      const report = await salvageMember(source, options, (records) =>
        writeSnapshotFile(records, path, call.log),
      );
      call.log.progress?.clear();
      console.log(call.format === 'json' ? jsonOf(report) : linesOf(report, path).join('\n'));
    } catch (error) {
      throw isFileProblem(error) ? new CommandError(error.message) : error;
    } finally {
      await lock.release();
    }
  },
};

const bytesOf = (name: string): Buffer => Buffer.from(name, 'latin1');

/** Keys are in base64, as in all of etcd's JSON. */
function jsonOf(report: SalvageReport): string {
  const encoded = (names: readonly string[], encoding: BufferEncoding): string[] =>
    names.map((name) => bytesOf(name).toString(encoding));
  return JSON.stringify({
    ...report,
    correctedKeys: encoded(report.correctedKeys, 'base64'),
    lostKeys: encoded(report.lostKeys, 'base64'),
    uncertainKeys: encoded(report.uncertainKeys, 'base64'),
    lostUsers: encoded(report.lostUsers, 'utf8'),
    lostRoles: encoded(report.lostRoles, 'utf8'),
  });
}

function linesOf(report: SalvageReport, path: string): string[] {
  const named = (label: string, names: readonly string[]): string[] =>
    names.map((name) => `${label} ${goQuoted(bytesOf(name))}`);
  const losses = [
    ...named('lost key', report.lostKeys),
    ...named('uncertain key', report.uncertainKeys),
    ...report.lostLeases.map((id) => `lost lease ${id}`),
    ...named('lost user', report.lostUsers),
    ...named('lost role', report.lostRoles),
    ...warningsOf(report),
  ];
  return [
    ...named('corrected key', report.correctedKeys),
    ...(report.correctedKeys.length > 0
      ? ['The corrected keys are in a record with one flipped bit, which its checksum has located.']
      : []),
    ...(losses.length > 0 ? losses : ['Nothing is lost.']),
    `Wrote ${report.keyCount} keys at revision ${report.revision} to ${path}. Restore it into a new directory with quoinutl snapshot restore.`,
  ];
}

function warningsOf(report: SalvageReport): string[] {
  const { index, entriesLeftOut } = report;
  const warnings: [boolean, string][] = [
    [
      report.lostKeys.length > 0,
      'The value of a lost key is damaged. The snapshot has no older value in its place.',
    ],
    [
      report.uncertainKeys.length > 0,
      'An uncertain key may have been changed or deleted since it had the value in the snapshot.',
    ],
    [
      report.hasUnnamedLoss,
      'Some records are lost together with their names, so other keys may be missing too.',
    ],
    [
      report.mayLackLastWrites,
      `The log is damaged, missing or does not continue the database. Writes ${index === undefined ? 'at the end' : `after entry ${index}`} may be lost, and may have changed any key.`,
    ],
    [
      entriesLeftOut > 0,
      `${entriesLeftOut} entries are not known to be committed, and were left out. If this member has the newest log, add --newest-log.`,
    ],
    [report.isHistoryLost, 'The history is incomplete, so the snapshot is marked as compacted.'],
    [
      report.areLeasesUncertain,
      `Leases may be missing or out of date. Each lost lease that a key needs was granted again for ${LOST_LEASE_TTL_SECONDS} s.`,
    ],
    [
      report.isAuthUncertain,
      'Users, roles or their permissions may be missing or out of date. Check them after the restore.',
    ],
    [report.isAuthForced, 'It is not known whether authentication was on, so it is on in the snapshot.'],
    [
      report.isAuthUncertain && report.isAuthEnabled,
      'If root cannot log in, salvage again with --disable-auth.',
    ],
  ];
  return warnings.filter(([applies]) => applies).map(([, text]) => text);
}
