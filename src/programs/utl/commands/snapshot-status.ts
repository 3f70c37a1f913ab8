/** `snapshot status`: what is in a file. */

import type { LogSink } from '../../../base/platform/index.ts';
import { bytesText } from '../../../base/platform/index.ts';
import { readSnapshotStatus, type SnapshotStatus } from '../../../store/formats/index.ts';
import { badArguments, type Command } from '../command.ts';
import { checkFormat, type Field, numberField, printFields } from '../output.ts';
import { checkedBoltFile, integrityError, openSnapshot } from '../snapshot-input.ts';

export const snapshotStatus: Command = {
  operands: '<filename>',
  example: 'snapshot status backup.db --write-out=table',
  flags: [],
  async run(call) {
    checkFormat(call.format);
    if (call.args.length !== 1) throw badArguments('snapshot status requires exactly one argument');
    printFields(call.format, fieldsOf(statusOfFile(call.args[0]!, call.log)));
  },
};

/** Verifies the file. Throws CommandError. */
export function statusOfFile(path: string, { progress }: Pick<LogSink, 'progress'>): SnapshotStatus {
  const source = openSnapshot(path, 'stat');
  try {
    const steps = readSnapshotStatus(checkedBoltFile(source, 'if-present', progress));
    let step = steps.next();
    while (step.done !== true) step = steps.next();
    progress?.clear();
    return step.value;
  } catch (error) {
    throw integrityError(error);
  } finally {
    source.close();
  }
}

function fieldsOf({ hash, revision, totalKeys, totalBytes, version }: SnapshotStatus): Field[] {
  const row = [
    numberField('hash', 'Hash', 'HASH', hash, hash.toString(16)),
    numberField('revision', 'Revision', 'REVISION', revision),
    numberField('totalKey', 'Keys', 'TOTAL KEYS', totalKeys),
    numberField('totalSize', 'Size', 'TOTAL SIZE', totalBytes, bytesText(totalBytes)),
  ];
  // Files from before etcd 3.6 have no version, and the output is then that of etcdutl 3.5.
  if (version !== '') {
    row.push({
      simple: version,
      json: ['version', version],
      fields: ['Version', version],
      table: ['VERSION', version],
    });
  }
  return row;
}
