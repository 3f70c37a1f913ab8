import { badArguments, type Command, option } from '../command.js';
import { givenFlags, runUtility } from '../utility.js';

const RESTORE_FLAGS = [
  option('data-dir', 'string', '', 'The data directory to make'),
  option('wal-dir', 'string', '', 'Where its log is to be, if elsewhere'),
  option('name', 'string', 'default', 'Name of the member'),
  option('initial-cluster', 'string', '', 'All members of the new cluster, as NAME=URL'),
  option('initial-cluster-token', 'string', '', 'Keeps clusters apart'),
  option('initial-advertise-peer-urls', 'string', '', "The member's peer URLs"),
  option('bump-revision', 'uint', 0, 'By how much to raise the revision'),
  option('mark-compacted', 'bool', false, 'Compact up to the raised revision'),
  option('skip-hash-check', 'bool', false, 'For a file copied from a data directory'),
  option('initial-memory-map-size', 'uint', 0, 'Without effect'),
];

export const snapshotRestore: Command = {
  operands: '<file>',
  example: 'snapshot restore backup.db --data-dir=restored.etcd',
  flags: RESTORE_FLAGS,
  async run(call) {
    call.terminal.note('Deprecated: Use `quoinutl snapshot restore` instead.\n');
    if (call.args.length !== 1) throw badArguments('snapshot restore requires exactly one argument');
    const flags = givenFlags(
      call,
      RESTORE_FLAGS.map(({ name }) => name),
    );
    await runUtility(call, ['snapshot', 'restore', ...call.args, ...flags]);
  },
};
