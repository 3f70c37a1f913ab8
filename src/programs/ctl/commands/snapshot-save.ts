import { open, rm } from 'node:fs/promises';
import { bytesText, type Progress } from '../../../base/platform/index.js';
import type { RpcClient } from '../../../host/node/client/rpc-client.js';
import { publishAsync } from '../../../host/node/fs/publish.js';
import { CommandError } from '../../tool/command-error.js';
import { fileProblem } from '../../tool/file-problem.js';
import { badArguments, type Command } from '../command.js';
import { orFail } from '../failures.js';

const FAILED = 5;
/** A database consists of whole pages, which are multiples of this size. A SHA-256 follows it. */
const PAGE_BYTES_MIN = 512;
const HASH_BYTES = 32;

export const snapshotSave: Command = {
  operands: '<file>',
  example: 'snapshot save backup.db',
  async run(call) {
    const [path] = call.args;
    if (path === undefined || call.args.length > 1) throw badArguments('snapshot save expects one argument');
    const endpoints = await call.endpoints(false);
    if (endpoints.length > 1) {
      const message = `snapshot must be requested to one selected node, not multiple [${endpoints.join(' ')}]`;
      throw new CommandError(message, FAILED);
    }
    const client = await call.connect();
    const timeoutMs = call.isGiven('command-timeout') ? call.number('command-timeout') : 0;
    const progress = call.terminal.openProgress();
    await save(client, path, timeoutMs, progress).finally(() => progress?.clear());
    call.say(`Snapshot saved at ${path}`);
  },
};

/**
 * Uses a temporary name until the file is complete and synced, so that a file at `path` is always a valid
 * snapshot.
 */
async function save(client: RpcClient, path: string, timeoutMs: number, progress?: Progress): Promise<void> {
  const partial = `${path}.part`;
  try {
    const bytes = await download(client, partial, timeoutMs, progress);
    if (bytes % PAGE_BYTES_MIN !== HASH_BYTES) {
      throw new CommandError(`sha256 checksum not found [bytes: ${bytes}]`, FAILED);
    }
    progress?.show('syncing the file');
    await publishAsync(partial, path);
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
  timeoutMs: number,
  progress?: Progress,
): Promise<number> {
  const file = await open(path, 'w', 0o600);
  try {
    const stream = client.rpc.snapshot({ timeoutMs });
    let length = 0;
    progress?.show('waiting for the snapshot');
    for (;;) {
      const { value } = await orFail(stream.next(), FAILED);
      if (value === undefined) break;
      await file.writeFile(value.blob);
      length += value.blob.length;
      const total = length + value.remainingBytes;
      const percent = Math.floor((100 * length) / total);
      progress?.show('saving the snapshot', `${percent}% (${bytesText(length)} of ${bytesText(total)})`);
    }
    return length;
  } finally {
    await file.close();
  }
}
