/**
 * The file `member/presence`, which says when the member was last up to date. Losing it costs some clients a login, so it is
 * overwritten in place and never synced, and a file that cannot be read counts as missing.
 */
import { type Disk, DiskError, type LogSink } from '../../base/platform/index.ts';
import { encodeUtf8 } from '../../base/stdx/index.ts';
import { writeAll } from '../../store/storage/index.ts';
import type { LastPresence, MemberOptions, PresenceStore } from '../server/index.ts';
import { readSmallFile } from './small-file.ts';

const FILE_NAME = 'presence';
const TEXT = /^(\S+ \S+) (\d+) (\d+) *\n$/;
/** Every text is padded to this length, so that it covers the previous one. */
const LINE_LENGTH = 79;

export class PresenceFile implements PresenceStore {
  found: LastPresence | undefined;
  /** The write in progress. There is never a second one, because a disk that hangs would keep a thread for each. */
  writing: Promise<void> | undefined;
  readonly #disk: Disk;
  readonly #memberDir: string;
  readonly #ids: string;
  readonly #sink: LogSink;
  #hasWarned = false;

  constructor(
    disk: Disk,
    memberDir: string,
    member: Pick<MemberOptions, 'clusterId' | 'memberId'>,
    sink: LogSink,
  ) {
    this.#sink = sink;
    this.#disk = disk;
    this.#memberDir = memberDir;
    this.#ids = `${member.clusterId.toString(16)} ${member.memberId.toString(16)}`;
  }

  async load(): Promise<void> {
    const text = await readSmallFile(this.#disk, this.#memberDir, FILE_NAME).catch(this.#noteError);
    const [, ids, index, wallTime] = TEXT.exec(text ?? '') ?? [];
    if (ids === this.#ids) this.found = { index: Number(index), wallTime: Number(wallTime) };
  }

  save({ index, wallTime }: LastPresence): void {
    this.writing ??= this.#write(`${this.#ids} ${index} ${Math.floor(wallTime)}`)
      .catch(this.#noteError)
      .finally(() => {
        this.writing = undefined;
      });
  }

  /** The file is written all the time, so only the first error is logged. */
  readonly #noteError = (error: unknown): undefined => {
    if (!(error instanceof DiskError)) throw error;
    if (this.#hasWarned) return;
    this.#hasWarned = true;
    const message =
      'cannot use the file that says when this member was last up to date; after a restart, more clients may have to log in again';
    this.#sink.log('warn', message, { path: `${this.#memberDir}/${FILE_NAME}`, error: error.message });
  };

  async #write(line: string): Promise<void> {
    const path = `${this.#memberDir}/${FILE_NAME}`;
    const file = await this.#disk.open(path, 'buffered').catch(() => this.#disk.create(path, 'buffered'));
    try {
      await writeAll(file, encodeUtf8(`${line.padEnd(LINE_LENGTH)}\n`), 0);
    } finally {
      await file.close();
    }
  }
}
