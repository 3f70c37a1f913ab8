/** A member's notes about its backup: `backup.json` and `backup.times` in its `member` directory. */
import { constants, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Lineage, LocalState, Progress } from '../../../member/backup/index.ts';
import { isInOthersDirectory, writeOwnedFileAsync } from '../fs/owner.ts';
import { publishContent } from '../fs/publish.ts';

/** Reads the first line of a file as JSON. Returns undefined if the file is missing or torn. */
export function readNote<T>(path: string): T | undefined {
  try {
    return Object(JSON.parse(readFileSync(path, 'utf8').split('\n')[0]!)) as T;
  } catch {
    return undefined;
  }
}

export function writeNote(path: string, note: object): Promise<void> {
  return publishContent(path, `${JSON.stringify(note)}\n`);
}

export class FileLocalState implements LocalState {
  readonly #memberDir: string | undefined;
  readonly #clusterId: string;
  #isSaving = false;
  #unsaved: Progress | undefined;
  lineage: Lineage = {};
  readonly progress: Progress | undefined;

  /** Without a directory the notes last as long as the process. */
  constructor(memberDir: string | undefined, clusterId: bigint) {
    this.#memberDir = memberDir;
    this.#clusterId = clusterId.toString(16);
    if (memberDir === undefined) return;
    const note = readNote<Lineage & { clusterId?: string }>(join(memberDir, 'backup.json')) ?? {};
    // The notes outlive data that is set aside. Those of 0.9 name no cluster.
    if ((note.clusterId ?? this.#clusterId) === this.#clusterId) this.lineage = note;
    const progress = readNote<Progress>(join(memberDir, 'backup.times'));
    if (Array.isArray(progress?.marks)) this.progress = progress;
  }

  async saveLineage(lineage: Lineage): Promise<void> {
    const note = { ...lineage, clusterId: this.#clusterId };
    if (this.#memberDir !== undefined) await writeNote(join(this.#memberDir, 'backup.json'), note);
    this.lineage = lineage;
  }

  async saveProgress(progress: Progress): Promise<void> {
    this.#unsaved = progress;
    if (this.#isSaving || this.#memberDir === undefined) return;
    this.#isSaving = true;
    // The file is overwritten in place, because ext4 flushes a file that is truncated or replaced.
    const options = { mode: 0o600, flag: constants.O_WRONLY | constants.O_CREAT };
    while (this.#unsaved !== undefined) {
      const line = `${JSON.stringify(this.#unsaved)}\n`;
      this.#unsaved = undefined;
      const path = join(this.#memberDir, 'backup.times');
      const saving = isInOthersDirectory(path)
        ? writeOwnedFileAsync(path, line)
        : writeFile(path, line, options);
      await saving.catch(() => {});
    }
    this.#isSaving = false;
  }
}
