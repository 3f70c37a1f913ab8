/** `hashkv`: the hash of the keys in a snapshot file or a stopped member's data, as a running member would compute it. */
import { statSync } from 'node:fs';
import { ToolFlagError } from '../../../base/flags/pflag.ts';
import { hashOfFile, type KeysHash } from '../../../store/formats/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { type Call, type Command, flag } from '../command.ts';
import { memberFolders, WAL_DIR_FLAG } from '../data-dir/folders.ts';
import { StoppedMember } from '../data-dir/stopped-member.ts';
import { checkFormat, numberField, printFields } from '../output.ts';
import { checkedBoltFile, integrityError, openSnapshot } from '../snapshot-input.ts';

const RECORDS_PER_STEP = 10_000;

export const hashKv: Command = {
  operands: '<filename or data directory>',
  example: 'hashkv backup.db',
  flags: [flag('rev', 'uint', 0, 'Highest revision to hash; 0 means the latest'), WAL_DIR_FLAG],
  async run(call) {
    checkFormat(call.format);
    const [path] = call.args;
    if (path === undefined || call.args.length !== 1) {
      throw new ToolFlagError(`accepts 1 arg(s), received ${call.args.length}`);
    }
    if (statSync(path, { throwIfNoEntry: false })?.isDirectory() === true) await hashMember(path, call);
    else await hashFile(path, call);
  },
};

async function hashMember(path: string, call: Call): Promise<void> {
  const member = await StoppedMember.open(await memberFolders(path, call.text('wal-dir')), call);
  try {
    const run = member.machine.store.hashKv(call.number('rev'));
    while (!run.step(RECORDS_PER_STEP)) call.log.progress?.show('computing the hash', run.share);
    printHash(run, call);
  } finally {
    await member.close();
  }
}

async function hashFile(path: string, call: Call): Promise<void> {
  const source = openSnapshot(path, 'stat');
  try {
    const { progress } = call.log;
    const file = checkedBoltFile(source, 'if-present', progress);
    source.showReads(progress, 'computing the hash', 2);
    printHash(await hashOfFile(file, call.number('rev')), call);
  } catch (error) {
    throw integrityError(error);
  } finally {
    source.close();
  }
}

function printHash(run: KeysHash, call: Call): void {
  call.log.progress?.clear();
  if (run.status === 'future') throw new CommandError('mvcc: required revision is a future revision');
  if (run.status === 'compacted') throw new CommandError('mvcc: required revision has been compacted');
  printFields(call.format, [
    numberField('hash', 'Hash', 'HASH', run.hash),
    numberField('hashRevision', 'Hash revision', 'HASH REVISION', run.hashRevision),
    numberField('compactRevision', 'Compact revision', 'COMPACT REVISION', run.compactRevision),
  ]);
}
