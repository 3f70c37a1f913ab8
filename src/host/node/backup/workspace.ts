/** The temporary files of a replay, in a directory of their own. */
import { randomInt, randomUUID } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { open, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { ScratchBackend, ScratchFile, Workspace } from '../../../member/backup/index.ts';
import { VerifiedBackend } from '../../../store/storage/index.ts';
import { NODE_CRC32 } from '../checksum.ts';
import { FileBoltSource } from '../fs/bolt-source.ts';
import { makeFolder } from '../fs/make-folder.ts';
import { adoptCreated } from '../fs/owner.ts';
import { LmdbBackend } from '../lmdb/backend.ts';
import { hashPasswordSync } from '../password-hash-sync.ts';
import { removeTree, withCleanUp } from './clean-up.ts';

export class NodeWorkspace implements Workspace {
  readonly path: string;
  readonly hashSeed = randomInt(2 ** 32);
  readonly hashPassword = (password: string): Uint8Array => hashPasswordSync(password);
  collectGarbage = (): void => {};

  /** `path` is a directory that exists. */
  constructor(path: string) {
    this.path = path;
  }

  async newFile(): Promise<ScratchFile> {
    const path = join(this.path, `${randomUUID()}.snapshot`);
    const handle = await open(path, 'ax', 0o600);
    await adoptCreated(handle.fd, path);
    let source: FileBoltSource | undefined;
    return {
      append: (bytes) => handle.appendFile(bytes),
      read: () => (source ??= new FileBoltSource(path)),
      async remove() {
        source?.close();
        await handle.close();
        await rm(path, { force: true });
      },
    };
  }

  newBackend(): Promise<ScratchBackend> {
    return this.openBackend(randomUUID());
  }

  /** Opens or creates the backend with this name. */
  async openBackend(name: string): Promise<ScratchBackend> {
    const folder = join(this.path, name);
    makeFolder(folder, 0o700);
    const path = join(folder, 'db');
    const backend = new VerifiedBackend(await LmdbBackend.open(path), { checksum: NODE_CRC32, path }, true);
    return {
      name,
      backend,
      async remove() {
        await backend.close();
        await rm(folder, { recursive: true, force: true });
      },
    };
  }

  pause(): Promise<void> {
    return setImmediate();
  }
}

/** For tools: runs `work` with a workspace in a new temporary directory. */
export function withWorkspace<T>(work: (workspace: NodeWorkspace) => Promise<T>): Promise<T> {
  const path = join(tmpdir(), `quoin-replay-${randomUUID()}`);
  return withCleanUp(
    () => removeTree(path),
    () => {
      mkdirSync(path, 0o700);
      return work(new NodeWorkspace(path));
    },
  );
}
