import { badArguments, type Command, option } from '../command.ts';
import { givenFlags, runUtility } from '../utility.ts';

const RESTORE_FLAGS = [
  option('data-dir', 'string', '', 'Path of the data directory to create'),
  option('wal-dir', 'string', '', 'Path to a dedicated directory for the write-ahead log'),
  option('name', 'string', 'default', 'Name of the member'),
  option('initial-cluster', 'string', '', 'Members of the new cluster, as NAME=URL,NAME=URL'),
  option('initial-cluster-token', 'string', '', 'Token that distinguishes the new cluster from others'),
  option('initial-advertise-peer-urls', 'string', '', "The member's peer URLs"),
  option(
    'bump-revision',
    'uint',
    0,
    "Amount by which to increase the latest revision; if not set, a billion, or 0 under the name of etcd's tool",
  ),
  option('mark-compacted', 'bool', false, 'Mark the bumped revision as compacted'),
  option(
    'skip-hash-check',
    'bool',
    false,
    'Do not require the integrity hash (for a file copied from a data directory)',
  ),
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
    // Other hosts may restore the same file with the real etcdctl.
    if (call.program === 'etcdctl' && !call.isGiven('bump-revision')) flags.push('--bump-revision=0');
    await runUtility(call, ['snapshot', 'restore', ...call.args, ...flags]);
  },
};
