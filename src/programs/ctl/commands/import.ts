/** `import`: writes the keys of a file, after showing what would change. */
import { createReadStream, statSync } from 'node:fs';
import {
  batchesOf,
  type FileEntry,
  type KeyFile,
  KeyFileError,
  relocate,
  sendInParts,
  sharedPrefixOf,
  streamKeyFile,
} from '../../../admin/key-file/index.ts';
import {
  type Compared,
  compareEntries,
  entryOf,
  fitsWithGuard,
  type KeyEntry,
  putEntries,
  type WriteClient,
} from '../../../admin/transfer/index.ts';
import { decodeLossless, encodeLossless } from '../../../base/stdx/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { fileProblem } from '../../tool/file-problem.ts';
import { mayHaveBeenWritten, splitNote } from '../batch-reports.ts';
import { badArguments, type Call, type Command, option } from '../command.ts';
import { EntrySpool } from '../entry-spool.ts';
import { isEtcdError, messageOf } from '../failures.ts';
import { shownBytes, shownChange } from '../print/shown-bytes.ts';

/** Without `--dry-run`, the preview lists only this many keys. */
const PREVIEW_KEYS = 50;
const PREVIEW_VALUE_BYTES = 40;
/** No usable cluster has a request limit this low. */
const ALWAYS_FITTING_BYTES = 512;

/** It has no key and no value, because all of those may not fit into the memory. */
interface Planned {
  readonly kind: 'create' | 'change' | 'skip';
  /** Its place in the spool. */
  readonly piece: number;
  readonly at: number;
  readonly bytes: number;
  readonly modRevision: number;
}

type Change = KeyEntry & { readonly modRevision: number };
type FileFacts = Omit<KeyFile, 'entries'> & { readonly keyCount: number };

export const importCommand: Command = {
  operands: '<file> [prefix]  (- is standard input, and needs --yes or --dry-run)',
  example: 'import --dry-run keys.json',
  flags: [
    option('dest-prefix', 'string', '', 'Prefix that replaces the prefix operand in every key of the file'),
    option('no-dest-prefix', 'bool', false, 'Remove the prefix operand from every key of the file'),
    option('dry-run', 'bool', false, 'List every change, and make none'),
    option('yes', 'bool', false, 'Make the changes without asking for confirmation', 'y'),
    option(
      'gone-leases',
      'string',
      'skip',
      'What to do with keys whose lease has ended: skip them, or detach them from the lease',
    ),
    option('base64', 'bool', false, 'Decode the list "kvs" as base64 even where it looks like plain text'),
    option(
      'max-txn-ops',
      'uint',
      128,
      "Maximum number of keys per transaction; must not exceed the server's --max-txn-ops",
    ),
  ],
  async run(call) {
    checkArguments(call);
    using spool = new EntrySpool();
    const file = await read(call, spool);
    const { rpc } = await call.connect();
    const planned = await plan(call, rpc, spool);
    const changes = planned.filter(({ kind }) => kind !== 'skip');
    const batches = batchesOf(changes, call.number('max-txn-ops'), ({ bytes }) => bytes);
    summarize(call, file, planned, batches.length);
    if (batches.length === 0 || call.is('dry-run')) return;
    if (!call.is('yes')) {
      call.terminal.note('Make these changes? [y/N]');
      if (!/^\s*y(es)?\s*$/i.test((await call.terminal.readLine()) ?? ''))
        throw new CommandError('nothing was changed: answer y, or use --yes');
    }
    await write(call, rpc, spool, batches);
  },
};

const isRelocating = (call: Call): boolean => call.isGiven('dest-prefix') || call.is('no-dest-prefix');

function checkArguments(call: Call): void {
  if (call.args.length === 0 || call.args.length > (isRelocating(call) ? 2 : 1))
    throw badArguments(
      'import needs one argument, the file, and with --dest-prefix also the prefix to replace',
    );
  if (call.text('dest-prefix') !== '' && call.is('no-dest-prefix'))
    throw badArguments('--dest-prefix and --no-dest-prefix cannot be set at the same time, choose one');
  // An unset shell variable must not move the keys to the top level.
  if (isRelocating(call) && call.text('dest-prefix') === '' && !call.is('no-dest-prefix'))
    throw badArguments('--dest-prefix is empty. To remove the prefix from the keys, use --no-dest-prefix');
  if (call.args[0] === '-' && !call.is('yes') && !call.is('dry-run'))
    throw badArguments('an import from standard input needs --yes or --dry-run');
  if (!['skip', 'detach'].includes(call.text('gone-leases')))
    throw badArguments('--gone-leases must be skip or detach');
  if (call.number('max-txn-ops') === 0) throw badArguments('--max-txn-ops must be at least 1');
  if (call.format !== 'simple') throw new CommandError(`${call.format} not supported as output format`, 4);
}

async function* chunksOf(call: Call, path: string): AsyncGenerator<Uint8Array> {
  const progress = call.terminal.openProgress();
  try {
    const size = path === '-' ? 0 : statSync(path).size;
    let done = 0;
    const input = path === '-' ? call.terminal.input : createReadStream(path);
    for await (const chunk of input as AsyncIterable<Uint8Array>) {
      done += chunk.length;
      progress?.show('reading the file', size > 0 ? done / size : undefined);
      yield chunk;
    }
  } catch (error) {
    throw new CommandError(`${path}: ${fileProblem(error)}`);
  } finally {
    progress?.clear();
  }
}

/** Checks the whole file before anything is compared or written. */
async function read(call: Call, spool: EntrySpool): Promise<FileFacts> {
  const [path = '', from] = call.args;
  const shared: FileEntry[] = [];
  let keyCount = 0;
  const facts = await streamKeyFile(chunksOf(call, path), call.is('base64'), (entries) => {
    keyCount += entries.length;
    shared.push({ key: sharedPrefixOf(entries), value: '' });
    spool.add(from === undefined ? entries : relocated(entries, from, call.text('dest-prefix')));
  }).catch((error) => {
    if (!(error instanceof KeyFileError)) throw error;
    const hint = error.problem === 'maybe-text' ? ' If it is base64, use --base64.' : '';
    throw new CommandError(`${path}: ${error.message}${hint}`);
  });
  // The old prefix is never guessed, because a file does not say which prefix was exported.
  if (isRelocating(call) && from === undefined) {
    const flag = call.is('no-dest-prefix') ? '--no-dest-prefix' : '--dest-prefix';
    throw badArguments(
      `${flag} needs the prefix that it replaces as an argument after the file, such as ${shownKey(sharedPrefixOf(shared))}`,
    );
  }
  return { ...facts, keyCount };
}

const shownKey = (key: string): string => shownBytes(encodeLossless(key));

function relocated(entries: readonly FileEntry[], from: string, to: string): readonly FileEntry[] {
  const result = relocate(entries, from, to);
  if ('entries' in result) return result.entries;
  const problem =
    result.problem === 'empty' ? 'would get an empty name' : `does not begin with ${shownKey(from)}`;
  throw new CommandError(`the key ${shownKey(result.key)} ${problem}. Nothing was changed.`);
}

/** The key is sent twice, because each write has a comparison. */
const bytesOf = ({ key, value }: KeyEntry): number => 2 * key.length + value.length;

function changeOf(entry: KeyEntry, { current, isLeaseGone }: Compared): string {
  const values = current
    ? shownChange(current.value, entry.value, PREVIEW_VALUE_BYTES)
    : shownBytes(entry.value, PREVIEW_VALUE_BYTES);
  if (isLeaseGone) return `${values} (without its lease, which has ended)`;
  return entry.lease ? `${values} (with its lease)` : values;
}

/** Compares the entries with the cluster, and prints the changes. */
async function plan(call: Call, rpc: WriteClient, spool: EntrySpool): Promise<Planned[]> {
  const progress = call.terminal.openProgress();
  const planned: Planned[] = [];
  try {
    for (let piece = 0; piece < spool.pieceCount; piece++) {
      const entries = spool.entriesOf(piece).map(entryOf);
      let at = -1;
      // The current values can be far larger than the piece, so only those of one batch are held.
      for (const batch of batchesOf(entries, call.number('max-txn-ops'), bytesOf)) {
        progress?.show('comparing', (piece + (at + 1) / entries.length) / spool.pieceCount);
        for (const each of await compareEntries(rpc, batch)) {
          const entry = entries[++at]!;
          if (each.kind === 'equal') continue;
          const kind = each.isLeaseGone && call.text('gone-leases') === 'skip' ? 'skip' : each.kind;
          planned.push({
            kind,
            piece,
            at,
            bytes: bytesOf(entry),
            modRevision: each.current?.modRevision ?? 0,
          });
          if (planned.length > PREVIEW_KEYS && !call.is('dry-run')) continue;
          progress?.clear();
          const change = kind === 'skip' ? 'its lease has ended' : changeOf(entry, each);
          call.output.line(`${kind} ${shownBytes(entry.key)}: ${change}`);
        }
        call.output.flush();
      }
    }
  } finally {
    progress?.clear();
  }
  return planned;
}

function summarize(call: Call, file: FileFacts, planned: readonly Planned[], transactions: number): void {
  if (planned.length > PREVIEW_KEYS && !call.is('dry-run'))
    call.say(`... and ${planned.length - PREVIEW_KEYS} more, which --dry-run lists`);
  const countOf = (wanted: Planned['kind']): number => planned.filter(({ kind }) => kind === wanted).length;
  call.say(
    `${countOf('create')} to create, ${countOf('change')} to change, ${file.keyCount - planned.length} equal.`,
  );
  if (countOf('skip') > 0)
    call.say(`Skipped: ${countOf('skip')}. --gone-leases=detach imports such keys without a lease.`);
  if (file.omitsLeases && countOf('create') > 0)
    call.say('This file does not record leases. The new keys will never expire, even if they were locks.');
  if (file.isPartial)
    call.say('This file has only the first keys of its range, because it was read with a limit.');
  if (transactions > 1) call.say(`This needs ${transactions} transactions, so clients can see it half done.`);
}

/** Only the cluster knows its request limit, so the largest entry is tried before the first is written. */
async function refuseTooLarge(rpc: WriteClient, largest: Change): Promise<void> {
  // The longest form of a lease stands in for that of any entry of nearly the same size.
  if (bytesOf(largest) <= ALWAYS_FITTING_BYTES || (await fitsWithGuard(rpc, { ...largest, lease: -1n })))
    return;
  throw new CommandError(
    `the key ${shownBytes(largest.key)} is too large for the cluster, together with the check that it has not changed. Nothing was changed. Raise the members' --max-request-bytes, or take the key out of the file and write it with "put".`,
  );
}

/** An interruption waits for the transaction in flight, so that the report is exact. */
async function write(
  call: Call,
  rpc: WriteClient,
  spool: EntrySpool,
  batches: readonly Planned[][],
): Promise<void> {
  const load = ({ piece, at, modRevision }: Planned): Change => ({
    ...entryOf(spool.entriesOf(piece)[at]!),
    modRevision,
  });
  const [progress, stop] = [call.terminal.openProgress(), call.terminal.stopSignal()];
  const total = batches.reduce((sum, batch) => sum + batch.length, 0);
  let [written, transactions] = [0, 0];
  const stopped = (why: string, doubt = ''): CommandError =>
    new CommandError(
      `${why}. ${written} of ${total} keys were written${doubt}; run the command again to see the rest`,
    );
  const put = async (batch: readonly Change[]): Promise<void> => {
    if (stop.aborted) throw stopped('the import was interrupted');
    progress?.show('importing', written / total);
    const { outcome } = await putEntries(rpc, batch, call.text('gone-leases') === 'detach');
    if (outcome !== 'done')
      throw stopped(`a ${outcome === 'conflict' ? 'key changed' : 'lease ended'} after the preview`);
    written += batch.length;
    transactions++;
  };
  try {
    await refuseTooLarge(
      rpc,
      load(batches.flat().reduce((one, other) => (other.bytes > one.bytes ? other : one))),
    );
    for (const batch of batches) await sendInParts(batch.map(load), ({ key }) => decodeLossless(key), put);
  } catch (error) {
    if (!isEtcdError(error)) throw error;
    throw stopped(
      messageOf(error),
      mayHaveBeenWritten(error) ? ', and perhaps those of the next transaction' : '',
    );
  } finally {
    progress?.clear();
  }
  if (transactions > batches.length) call.terminal.note(splitNote(transactions));
  call.say(`Imported ${written} ${written === 1 ? 'key' : 'keys'}.`);
}
