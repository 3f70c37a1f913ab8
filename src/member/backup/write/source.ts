/** Reads what a backup needs from a running member, in slices between its requests. */

import type { Clock } from '../../../base/platform/index.ts';
import { attempt, whenLoaded } from '../../../base/stdx/index.ts';
import type { BackendSnapshot } from '../../../store/mvcc/index.ts';
import { readStatePoint } from '../../../store/state-machine/index.ts';
import { BackgroundWork, leaseTtlMin, type Member } from '../../server/index.ts';
import { BackupError } from '../errors.ts';
import type { Point, Position } from '../format/names.ts';
import type { RecordedHash } from '../format/records.ts';
import type { ApplyRules } from '../format/segment.ts';
import { BUFFER_BYTES_MAX, SLICE_RECORDS } from '../limits.ts';
import type { Progress } from './local-state.ts';
import { Recorder } from './recorder.ts';

const COMMIT_POLL_MS = 5;

/** The backend's content at a point. The holder closes it. */
export interface StateView {
  readonly records: BackendSnapshot;
  readonly point: Point & Position;
}

export class Source {
  readonly member: Member;
  readonly clock: Clock;
  readonly recorder: Recorder;
  /** The member's ID in hexadecimal. */
  readonly writer: string;
  readonly #background: BackgroundWork;
  readonly #leaseTtlMin: number;
  #rules = '';
  #peerChanges = -1;
  #isStopped = false;

  /** The member must not have been started yet. */
  constructor(member: Member, progress: Progress | undefined, bufferBytes = BUFFER_BYTES_MAX) {
    const { machine, clock } = member;
    this.member = member;
    this.clock = clock;
    this.writer = member.options.memberId.toString(16);
    this.#leaseTtlMin = leaseTtlMin(member.options);
    this.#background = new BackgroundWork(clock, member.maintenance.pacing.newPace());
    const parts = {
      clock,
      rules: () => this.#currentRules(),
      get bytesMax(): number {
        return Math.min(bufferBytes, member.storageChecks.memory.plan.backupBytes);
      },
    };
    const recorder = new Recorder(parts, machine.contentIndex, machine.store.revision);
    this.recorder = recorder;
    const { protocol } = machine;
    const applied = member.observe({
      applied(entry, revision) {
        if (protocol.usesEtcdFormat && entry.index > protocol.changedAt) recorder.applied(entry, revision);
      },
    });
    recorder.recall(progress?.marks ?? [], applied, progress?.jumps);
  }

  #currentRules(): string {
    const { etcdPeers } = this.member.machine;
    if (etcdPeers.changeCount !== this.#peerChanges) {
      this.#peerChanges = etcdPeers.changeCount;
      const rules: ApplyRules = { leaseTtlMin: this.#leaseTtlMin, etcdPeers: etcdPeers.describe() };
      this.#rules = JSON.stringify(rules);
    }
    return this.#rules;
  }

  /** Brings the recorder's blocks up to the member's state. */
  collect(): void {
    const { contentIndex, store } = this.member.machine;
    this.recorder.clockMonitor.read();
    if (contentIndex > this.recorder.index) this.recorder.skipTo(contentIndex, store.revision);
    else this.recorder.closeBlock();
  }

  /** Resolves with true once the member has applied everything that was committed before the call. */
  confirm(): Promise<boolean> {
    const askedAt = this.clock.now();
    return new Promise((resolve) => {
      this.member.readBarrier((refusal) => {
        if (refusal === undefined) this.recorder.confirmedAt = Math.max(this.recorder.confirmedAt, askedAt);
        resolve(refusal === undefined);
      });
    });
  }

  /** Waits for a turn to do a slice of work, and does it, repeatedly if it is interrupted. Rejects once the source is stopped. */
  slice<T>(work: () => T): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#background.run(() => {
        try {
          const loading = attempt(() => {
            this.#checkRunning();
            resolve(work());
          });
          if (loading !== undefined) resolve(loading.then(() => this.slice(work)));
        } catch (error) {
          reject(error);
        }
      });
    });
  }

  /** Opens a view that includes everything applied so far. */
  async view(): Promise<StateView> {
    const { machine, maintenance } = this.member;
    const { contentIndex } = machine;
    maintenance.commitBackend();
    for (;;) {
      const { records, index } = await whenLoaded(() => {
        this.#checkRunning();
        return machine.store.withSnapshot((view) => ({
          records: view,
          index: readStatePoint(view)?.index ?? 0,
        }));
      });
      this.collect();
      const point = index >= contentIndex ? this.recorder.pointAt(index) : undefined;
      if (point !== undefined) return { records, point: { ...point, link: this.recorder.linkAt(index) } };
      records.close();
      await this.sleep(COMMIT_POLL_MS);
    }
  }

  /** Rejects if the source has been stopped in the meantime. */
  async sleep(ms: number): Promise<void> {
    await new Promise<void>((resolve) => void this.clock.setTimer(ms, resolve));
    this.#checkRunning();
  }

  /** Resolves with undefined if a compaction interferes. */
  async hash(): Promise<RecordedHash | undefined> {
    const { store, contentIndex: index, lessor, auth, isBusy } = this.member.machine;
    if (isBusy) return undefined;
    const { revision, compactedRevision: compactRevision } = store;
    const state = { index, revision, compactRevision, leases: lessor.count, authRevision: auth.revision };
    const run = store.hashKv(revision);
    while (!(await this.slice(() => run.step(SLICE_RECORDS))));
    return run.status === 'ok' && run.compactRevision === compactRevision
      ? { ...state, hash: run.hash }
      : undefined;
  }

  /** Nothing reads the store afterwards. */
  stop(): void {
    this.#isStopped = true;
  }

  #checkRunning(): void {
    if (this.#isStopped) throw new BackupError('the member is stopping');
  }
}
