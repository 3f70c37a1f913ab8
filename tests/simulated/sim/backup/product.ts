/** Every call into `src/member/backup`, wired as `src/host/embed/backup` wires it, on ports in memory. */
import { createHash } from 'node:crypto';
import type { Clock, LogSink, Random } from '../../../../src/base/platform/index.ts';
import { concatBytes, encodeUtf8 } from '../../../../src/base/stdx/index.ts';
import {
  Archive,
  BackupError,
  type BackupSettings,
  choose,
  chooseOrigin,
  type Envelope,
  Follower,
  type Lineage,
  type LocalState,
  type ObjectStore,
  type Progress,
  type Replica,
  replayTo,
  Source,
  type Summary,
  spansOf,
  summarizeAll,
  type Target,
  tokenFor,
  Uploader,
  verifyTimeline,
  type Workspace,
} from '../../../../src/member/backup/index.ts';
import type { Member } from '../../../../src/member/server/index.ts';
import { bytesSource } from '../../../../src/store/bolt/index.ts';
import type { Store } from '../../../../src/store/mvcc/index.ts';
import { CRC32C, MemoryBackend, VerifiedBackend } from '../../../../src/store/storage/index.ts';

export { isForked } from '../../../../src/member/backup/index.ts';
export type { Summary, Target, Uploader };

/** The bucket damages nothing, so objects need no checksum. */
const PLAIN: Envelope = {
  seal: async (_name, content) => content.slice(),
  open: async (_name, stored) => stored.slice(),
};

const archiveOf = (store: ObjectStore): Archive => new Archive(store, PLAIN, () => createHash('sha256'));

class MemoryWorkspace implements Workspace {
  readonly hashSeed = 1;
  readonly hashPassword = encodeUtf8;
  readonly backends: MemoryBackend[] = [];

  async newFile(): ReturnType<Workspace['newFile']> {
    const pieces: Uint8Array[] = [];
    return {
      append: async (bytes) => void pieces.push(bytes),
      read: () => bytesSource(pieces.length === 1 ? pieces[0]! : concatBytes(pieces)),
      remove: async () => {},
    };
  }

  async newBackend(): ReturnType<Workspace['newBackend']> {
    const memory = new MemoryBackend();
    const backend = new VerifiedBackend(memory, { checksum: CRC32C, path: 'db' }, true);
    return { name: String(this.backends.push(memory) - 1), backend, remove: () => backend.close() };
  }

  async pause(): Promise<void> {}
}

/** The files that a member keeps about its backup. */
export interface Notes {
  lineage: Lineage;
  progress: Progress | undefined;
}

function localStateOf(notes: Notes): LocalState {
  const reread = <T>(note: T): T => note && JSON.parse(JSON.stringify(note));
  const local = {
    lineage: reread(notes.lineage),
    progress: reread(notes.progress),
    async saveLineage(lineage: Lineage): Promise<void> {
      local.lineage = lineage;
      notes.lineage = reread(lineage);
    },
    saveProgress(progress: Progress): void {
      notes.progress = progress;
    },
  };
  return local;
}

export interface BackupParts {
  readonly member: Member;
  readonly store: ObjectStore;
  readonly notes: Notes;
  readonly log: LogSink;
  readonly random: Random;
  readonly settings: BackupSettings;
  readonly bufferBytes: number;
  /** Resolves with the leader's uploader, if it can be reached. */
  readonly findLeader: (() => Promise<Uploader | undefined>) | undefined;
  /** Resolves with the timelines of the other members that can be reached. */
  readonly askPeers: (() => Promise<string[]>) | undefined;
  readonly history: () => string | undefined;
  readonly verify: (timeline: string) => Promise<readonly string[]>;
}

export function openUploader({
  member,
  store,
  notes,
  bufferBytes,
  findLeader,
  ...parts
}: BackupParts): Uploader {
  const local = localStateOf(notes);
  const source = new Source(member, local.progress, bufferBytes);
  return new Uploader({
    ...parts,
    archive: archiveOf(store),
    source,
    local,
    askLeader: async () => (await findLeader?.())?.report(),
  });
}

export const reportsFork = ({ status }: Uploader): boolean => status.isForked;

export const reportsForeignArchive = ({ status }: Uploader): boolean =>
  status.errors.get('upload')?.includes('is the archive of another cluster') === true;

/** Resolves with the BackupError with which `work` is refused. Any other error is a bug. */
export function orRefusal<T>(work: Promise<T>): Promise<T | Error> {
  return work.catch((error: unknown) => {
    if (error instanceof BackupError) return error;
    throw error;
  });
}

export interface Restored {
  readonly store: Store;
  readonly warnings: readonly string[];
}

/** What a member needs to begin with a restored state. */
export interface Seedling extends Restored {
  readonly backend: MemoryBackend;
  readonly newRevision: number;
  readonly token: string;
  readonly lineage: Lineage;
}

/** The commands that read an archive, at one moment of it. */
export class Reader {
  readonly #archive: Archive;
  readonly #now: number;
  readonly summaries: readonly Summary[];

  private constructor(archive: Archive, now: number, summaries: readonly Summary[]) {
    this.#archive = archive;
    this.#now = now;
    this.summaries = summaries;
  }

  static async open(store: ObjectStore, now: number): Promise<Reader> {
    const archive = archiveOf(store);
    return new Reader(archive, now, await summarizeAll(archive));
  }

  /** The revisions that `backup list` shows as restorable. */
  async spans(summary: Summary): Promise<{ readonly first: number; readonly last: number }[]> {
    const spans = await spansOf(this.#archive, summary);
    return spans.map(({ first, last }) => ({ first: first.revision, last: last.revision }));
  }

  /** The timeline that a restore without `--timeline` uses. */
  chosen(target: Target): Promise<Summary> {
    return this.#choose(target, '', () => {});
  }

  #choose(target: Target, id: string, warn: (message: string) => void): Promise<Summary> {
    return choose(this.#archive, this.summaries, target, id, this.#now, warn);
  }

  /** As `quoinutl restore` does. */
  async restore(target: Target, id: string): Promise<Restored> {
    const warnings: string[] = [];
    const warn = (message: string): void => void warnings.push(message);
    const summary = await this.#choose(target, id, warn);
    const parts = { archive: this.#archive, workspace: new MemoryWorkspace(), warn };
    return { store: (await replayTo(parts, summary, target)).machine.store, warnings };
  }

  /** As `--restore-from` does. With `backsUpHere`, the members' `--backup-url` is the same archive. */
  async restoreForMember(target: Target, timelineId: string, backsUpHere = false): Promise<Seedling> {
    const warnings: string[] = [];
    const warn = (message: string): void => void warnings.push(message);
    const archive = this.#archive;
    const own = backsUpHere ? { url: archive.store.url, archive: undefined } : undefined;
    const { summary, origin } = await chooseOrigin(archive, {
      target,
      timelineId,
      own,
      now: this.#now,
      warn,
    });
    const { timeline, index, revision, newRevision, flags } = origin;
    const workspace = new MemoryWorkspace();
    const replica = await replayTo({ archive, workspace, warn }, summary, { kind: 'index', index });
    await replica.settle();
    return {
      store: replica.machine.store,
      warnings,
      backend: workspace.backends[Number(replica.name)]!,
      newRevision,
      token: tokenFor('production', origin),
      lineage: { parent: { timeline, revision, flags } },
    };
  }
}

/** Resolves with the damage that a scheduled verification finds. */
export async function verify(store: ObjectStore, id: string): Promise<readonly string[]> {
  const parts = { archive: archiveOf(store), workspace: new MemoryWorkspace() };
  const damage: string[] = [];
  for (const summary of await summarizeAll(parts.archive)) {
    if (summary.id === id) damage.push(...(await verifyTimeline(parts, summary)).damage);
  }
  return damage;
}

export class Standby {
  readonly #parts: ConstructorParameters<typeof Follower>[0];
  #follower: Follower;

  constructor(store: ObjectStore, clock: Pick<Clock, 'now' | 'wallTime'>, log: LogSink) {
    const onReplaced = async (_next: unknown, previous?: { replica: Replica }) => previous?.replica.remove();
    this.#parts = {
      archive: archiveOf(store),
      workspace: new MemoryWorkspace(),
      clock,
      log,
      timelineId: '',
      onReplaced,
    };
    this.#follower = new Follower(this.#parts, undefined);
  }

  /** What it serves. */
  get store(): Store | undefined {
    return this.#follower.isBroken ? undefined : this.#follower.current?.replica.machine.store;
  }

  get isForked(): boolean {
    return this.#follower.isForked;
  }

  poll(): Promise<void> {
    return this.#follower.poll();
  }

  /** It keeps only its copy. */
  restart(): void {
    if (!this.#follower.isBroken) this.#follower = new Follower(this.#parts, this.#follower.current);
  }
}
