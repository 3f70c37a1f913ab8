import { open, rename, rm } from 'node:fs/promises';
import type { RpcClient } from '../../node/client/rpc-client.js';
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
    await save(client, path, timeoutMs);
    call.say(`Snapshot saved at ${path}`);
  },
};

/**
 * Uses a temporary name until the file is complete and synced, so that a file at `path` is always a valid
 * snapshot.
 */
async function save(client: RpcClient, path: string, timeoutMs: number): Promise<void> {
  const partial = `${path}.part`;
  try {
    const bytes = await download(client, partial, timeoutMs);
    if (bytes % PAGE_BYTES_MIN !== HASH_BYTES) {
      throw new CommandError(`sha256 checksum not found [bytes: ${bytes}]`, FAILED);
    }
    await rename(partial, path);
  } catch (error) {
    await rm(partial, { force: true });
    if (error instanceof CommandError || !('syscall' in (error as Error))) throw error;
    throw new CommandError(`could not open ${partial} (open ${partial}: ${fileProblem(error)})`, FAILED);
  }
}

async function download(client: RpcClient, path: string, timeoutMs: number): Promise<number> {
  const file = await open(path, 'w', 0o600);
  try {
    const stream = client.rpc.snapshot({ timeoutMs });
    let length = 0;
    for (;;) {
      const { value } = await orFail(stream.next(), FAILED);
      if (value === undefined) break;
      await file.writeFile(value.blob);
      length += value.blob.length;
    }
    await file.sync();
    return length;
  } finally {
    await file.close();
  }
}
