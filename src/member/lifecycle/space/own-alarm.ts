/**
 * Knows whether the NOSPACE alarm in this member's name is one that it raised itself. An alarm does not say who raised it, and a client
 * may set one to stop all writes. The member therefore writes the file `member/nospace` before it proposes its alarm, and removes it
 * when anybody disarms that alarm or sets it again.
 */
import { type Disk, DiskError, type LogSink } from '../../../base/platform/index.ts';
import { AlarmAction, type AlarmRequest, AlarmType } from '../../../rpc/wire/index.ts';
import type { Member, Shortage } from '../../server/index.ts';
import { readSmallFile, removeSmallFile, writeSmallFile } from '../small-file.ts';

const FILE_NAME = 'nospace';
const TEXT = /^(\S+ \S+) (\d+) (quota|memory|disk)\n$/;

export interface Claim {
  /** Entries up to this index are older than the alarm. A restart may apply them again. */
  readonly index: number;
  readonly shortage: Shortage;
  /** The cost of the request that did not fit. It is not stored. */
  readonly costBytes: number;
}

export interface OwnAlarmParts {
  readonly member: Pick<Member, 'machine' | 'options'>;
  readonly disk: Disk;
  readonly memberDir: string;
  readonly sink: LogSink;
}

export class OwnAlarm {
  claim: Claim | undefined;
  /** The member's proposals that may still be applied. One that has timed out can be followed by another. */
  openProposals = 0;
  /** Resolves when the file is up to date. */
  saved: Promise<void> = Promise.resolve();
  readonly #parts: OwnAlarmParts;
  readonly #ids: string;

  constructor(parts: OwnAlarmParts) {
    const { machine, options } = parts.member;
    this.#parts = parts;
    this.#ids = `${options.clusterId.toString(16)} ${options.memberId.toString(16)}`;
    machine.alarms.onRequest = (request, wasRaised) => this.#noteRequest(request, wasRaised);
  }

  /** Call this before the member applies any entry. */
  async load(foundNames: readonly string[]): Promise<void> {
    const { disk, memberDir } = this.#parts;
    const text = await readSmallFile(disk, memberDir, FILE_NAME, foundNames).catch((error: unknown) =>
      this.#warn(error),
    );
    const [, ids, index, shortage] = TEXT.exec(text ?? '') ?? [];
    if (ids === this.#ids)
      this.claim = { index: Number(index), shortage: shortage as Shortage, costBytes: 0 };
  }

  noteRaising(shortage: Shortage, costBytes: number): Promise<void> {
    const { disk, memberDir, member } = this.#parts;
    const index = member.machine.appliedIndex;
    this.claim = { index, shortage, costBytes };
    this.openProposals++;
    return this.#save(() =>
      writeSmallFile(disk, memberDir, FILE_NAME, `${this.#ids} ${index} ${shortage}\n`),
    );
  }

  /** All proposals of the member have been applied or lost. */
  noteSettled(): void {
    const { machine, options } = this.#parts.member;
    this.openProposals = 0;
    if (!machine.alarms.has(options.memberId, AlarmType.NOSPACE)) this.#release();
  }

  #noteRequest({ action, memberId, alarm }: AlarmRequest, wasRaised: boolean): void {
    const { machine, options } = this.#parts.member;
    if (alarm !== AlarmType.NOSPACE || memberId !== options.memberId) return;
    if (this.claim === undefined || machine.appliedIndex <= this.claim.index) return;
    if (action === AlarmAction.ACTIVATE && this.openProposals > 0) this.openProposals--;
    else if (wasRaised) this.#release();
  }

  #release(): void {
    const { disk, memberDir } = this.#parts;
    this.claim = undefined;
    this.openProposals = 0;
    void this.#save(() => removeSmallFile(disk, memberDir, FILE_NAME));
  }

  #save(change: () => Promise<void>): Promise<void> {
    this.saved = this.saved.then(change).catch((error: unknown) => this.#warn(error));
    return this.saved;
  }

  #warn(error: unknown): undefined {
    if (!(error instanceof DiskError)) throw error;
    this.#parts.sink.log('warn', 'failed to access the record of the NOSPACE alarm', {
      error: error.message,
      remedy:
        'if the alarm is still active after a restart although enough space is free, run "quoinctl alarm disarm"',
    });
    return undefined;
  }
}
