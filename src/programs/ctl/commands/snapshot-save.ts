import { open, rm } from 'node:fs/promises';
import { bytesText, type Progress } from '../../../base/platform/index.ts';
import { Status } from '../../../base/stdx/index.ts';
import type { CallOptions } from '../../../clients/client/index.ts';
import type { RpcClient } from '../../../host/node/client/rpc-client.ts';
import { publishAsync } from '../../../host/node/fs/publish.ts';
import { CONSISTENCY_METADATA } from '../../../rpc/wire/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { fileProblem } from '../../tool/file-problem.ts';
import { badArguments, type Command, option } from '../command.ts';
import { isEtcdError, orFail } from '../failures.ts';

const FAILED = 5;
/** A database consists of whole pages, which are multiples of this size. A SHA-256 follows it. */
const PAGE_BYTES_MIN = 512;
const HASH_BYTES = 32;

const EXPORT_ADVICE = 'stop this member, and save its data with "quoinutl export".';

/** For failures that come before the request, so that the member's own advice never arrives. */
function adviceFor(error: unknown, hasPassword: boolean): string | undefined {
  const cause = error instanceof CommandError ? error.cause : undefined;
  if (!isEtcdError(cause)) return undefined;
  if (cause.reason === 'NOT_FOR_LEARNER') return 'A learner accepts no password, so use a voting member.';
  if (cause.reason === 'UNREACHABLE') {
    return `The member does not answer. If it runs, it may have started without a majority of the members. If the cluster has lost that, ${EXPORT_ADVICE}`;
  }
  if (!hasPassword || (cause.code !== Status.DEADLINE_EXCEEDED && cause.code !== Status.UNAVAILABLE))
    return undefined;
  return `A login needs a majority of the members. If the cluster has lost it, ${EXPORT_ADVICE}`;
}

function leftOutText(writes: number): string {
  const [count, them] = writes === 1 ? ['1 write', 'it'] : [`${writes} writes`, 'them'];
  return (
    `The snapshot lacks ${count} at the end of this member's log that may have been acknowledged. ` +
    `If the cluster has lost its majority for good, keep ${them}: stop this member, and save its data with "quoinutl export --newest-log".`
  );
}

export const snapshotSave: Command = {
  operands: '<file>',
  example: 'snapshot save backup.db',
  flags: [
    option(
      'consistency',
      'string',
      'l',
      'Linearizable (l) or serializable (s), which needs no majority and may lack acknowledged writes',
    ),
  ],
  async run(call) {
    const [path] = call.args;
    if (path === undefined || call.args.length > 1) throw badArguments('snapshot save expects one argument');
    const consistency = call.text('consistency');
    if (consistency !== 'l' && consistency !== 's') {
      throw new CommandError(`unknown consistency flag ${JSON.stringify(consistency)}`, 4);
    }
    const endpoints = await call.endpoints(false);
    if (endpoints.length > 1) {
      const message = `snapshot must be requested to one selected node, not multiple [${endpoints.join(' ')}]`;
      throw new CommandError(message, FAILED);
    }
    const client = await call.connect();
    const timeoutMs = call.isGiven('command-timeout') ? call.number('command-timeout') : 0;
    const progress = call.terminal.openProgress();
    const metadata = consistency === 's' ? { [CONSISTENCY_METADATA]: 'serializable' } : undefined;
    const writesLeftOut = await save(client, path, { timeoutMs, metadata }, progress)
      .catch((error: unknown) => {
        const advice = adviceFor(error, call.text('user') !== '');
        if (advice !== undefined) call.terminal.note(advice);
        throw error;
      })
      .finally(() => progress?.clear());
    call.say(`Snapshot saved at ${path}`);
    if (writesLeftOut > 0) call.terminal.note(leftOutText(writesLeftOut));
  },
};

/**
 * Uses a temporary name until the file is complete and synced, so that a file at `path` is always a valid
 * snapshot. Resolves with the number of writes that the member reports as left out.
 */
async function save(
  client: RpcClient,
  path: string,
  options: CallOptions,
  progress?: Progress,
): Promise<number> {
  const partial = `${path}.part`;
  try {
    const { bytes, writesLeftOut } = await download(client, partial, options, progress);
    if (bytes % PAGE_BYTES_MIN !== HASH_BYTES) {
      throw new CommandError(`sha256 checksum not found [bytes: ${bytes}]`, FAILED);
    }
    progress?.show('syncing the file');
    await publishAsync(partial, path);
    return writesLeftOut;
  } catch (error) {
    await rm(partial, { force: true });
    if (error instanceof CommandError || !('syscall' in (error as Error))) throw error;
    if ((error as NodeJS.ErrnoException).code === 'ENOSPC')
      throw new CommandError(`write ${partial}: ${fileProblem(error)}`, FAILED);
    throw new CommandError(`could not open ${partial} (open ${partial}: ${fileProblem(error)})`, FAILED);
  }
}

async function download(
  client: RpcClient,
  path: string,
  options: CallOptions,
  progress?: Progress,
): Promise<{ bytes: number; writesLeftOut: number }> {
  const file = await open(path, 'w', 0o600);
  try {
    const stream = client.rpc.snapshotPieces(options);
    let length = 0;
    let writesLeftOut = 0;
    progress?.show('waiting for the snapshot');
    for (;;) {
      const { value } = await orFail(stream.next(), FAILED);
      if (value === undefined) break;
      await file.writeFile(value.blob);
      length += value.blob.length;
      writesLeftOut = value.writesLeftOut;
      const total = length + value.remainingBytes;
      const percent = Math.floor((100 * length) / total);
      progress?.show('saving the snapshot', `${percent}% (${bytesText(length)} of ${bytesText(total)})`);
    }
    return { bytes: length, writesLeftOut };
  } finally {
    await file.close();
  }
}
