/**
 * The identity of a member's cluster incarnation, which files, reports and metrics call a history. It tells apart separate clusters
 * that have the same cluster ID. It is the fingerprint of a committed entry that has a random request ID: the first
 * publication of a member's attributes after a bootstrap or a restore, or the first entry of a start with
 * `--force-new-cluster`. Decision 14 explains the design.
 */

import type { Clock, Disk, LogSink, Timer } from '../../../base/platform/index.ts';
import { assert, concatBytes, encodeUtf8, must } from '../../../base/stdx/index.ts';
import type { Entry } from '../../../raft/index.ts';
import type { Sha1 } from '../../../store/membership/index.ts';
import type { Identity } from '../../../store/state-machine/index.ts';
import type { MemberIncarnation } from '../../server/index.ts';
import { INCARNATION_SAVE_PAUSE_MS, RESTORE_TOKENS_MAX, SPLIT_OFF_MAX } from '../limits.ts';
import { removeSmallFile } from '../small-file.ts';
import {
  INCARNATION_NAME,
  type IncarnationRecord,
  readIncarnation,
  writeIncarnation,
} from './incarnation-file.ts';
import { PeerAdmission } from './peer-admission.ts';
import type { Restore, RestoredState } from './restored-state.ts';

/** What a member passes on to those that join it. */
export interface SharedIncarnation {
  readonly id: string;
  readonly splitOff: readonly string[];
}

export interface IncarnationPorts {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly memberDir: string;
  readonly instance: string;
  readonly sha1: Sha1;
  readonly sink: LogSink;
  onConflict(kind: 'history' | 'twin', text: string): void;
}

const ID_BYTES = 8;

export class Incarnation implements MemberIncarnation {
  readonly peers = new PeerAdmission();
  readonly #ports: IncarnationPorts;
  #record: IncarnationRecord | undefined;
  /** The entries up to this index were committed before this opening. */
  #replayedIndex = Number.POSITIVE_INFINITY;
  /** The incarnations that this member, while it has none, knows not to be its own. */
  readonly #foreign = new Set<string>();
  #lastPublication: string | undefined;
  #writing: Promise<void> = Promise.resolve();
  #retry: Timer | undefined;
  #isClosed = false;

  static async load(ports: IncarnationPorts): Promise<Incarnation> {
    return new Incarnation(ports, await readIncarnation(ports.disk, ports.memberDir));
  }

  private constructor(ports: IncarnationPorts, record: IncarnationRecord | undefined) {
    this.#ports = ports;
    this.#record = record;
  }

  get id(): string | undefined {
    return this.#record?.id;
  }

  get instance(): string {
    return this.#ports.instance;
  }

  get shared(): SharedIncarnation | undefined {
    const { id, splitOff = [] } = this.#record ?? {};
    return id === undefined ? undefined : { id, splitOff };
  }

  /** The member to which the file belongs, for when neither the log nor the database can tell. */
  get identity(): Identity | undefined {
    const record = this.#record;
    return record && { clusterId: BigInt(`0x${record.clusterId}`), memberId: BigInt(`0x${record.memberId}`) };
  }

  /** True if the member may hold writes that its cluster lacks. */
  get wasContradicted(): boolean {
    return this.#record?.contradictedBy !== undefined;
  }

  differsFrom(other: string | undefined): boolean {
    if (other === undefined) return false;
    if (this.id !== undefined) return other !== this.id;
    return other === this.#record?.contradictedBy || this.#foreign.has(other);
  }

  noteForeign(other: string): void {
    this.#foreign.add(other);
  }

  /** Undefined unless this member began with a restored state. */
  get restore(): Restore | undefined {
    return this.#record?.restore;
  }

  noteRestored(state: RestoredState, members: readonly string[]): void {
    this.#saveSoon({ restore: { state, members, tokens: this.restore?.tokens ?? [this.instance] } });
  }

  noteAdmitted(token: string): void {
    const { tokens, ...rest } = must(this.restore, 'only a restored member vets its peers');
    if (tokens.includes(token)) return;
    const admitted = [...tokens.slice(1), token].slice(-RESTORE_TOKENS_MAX);
    this.#saveSoon({ restore: { ...rest, tokens: [tokens[0]!, ...admitted] } });
  }

  hasSplitOff(member: bigint): boolean {
    return this.#record?.splitOff.includes(member.toString(16)) === true;
  }

  isContradictedBy(other: string | undefined): boolean {
    return this.#record?.contradictedBy === (other ?? '');
  }

  noteConflict(kind: 'history' | 'twin', text: string): void {
    this.#ports.onConflict(kind, text);
  }

  /** The member has no data, so the file is left over. A new cluster would have the same IDs. */
  async forget(): Promise<void> {
    this.#record = undefined;
    await removeSmallFile(this.#ports.disk, this.#ports.memberDir, INCARNATION_NAME);
  }

  /** Called once the member's IDs are known, with the last entry that it knows to be committed. */
  bind({ clusterId, memberId }: Identity, committedIndex = Number.POSITIVE_INFINITY): void {
    const own = this.identity;
    this.#replayedIndex = committedIndex;
    if (own?.clusterId === clusterId && own.memberId === memberId) return;
    this.#record = { clusterId: clusterId.toString(16), memberId: memberId.toString(16), splitOff: [] };
  }

  /**
   * A replayed entry begins no incarnation, because `--force-new-cluster` or an upgrade may have given the cluster
   * another identity since. The revision tells a member of a newly bootstrapped cluster from a restored member, whose
   * logs begin alike.
   */
  notePublication(entry: Entry, isFirst: boolean, revision: number): void {
    this.#lastPublication = this.#fingerprintOf(entry, revision);
    if (isFirst && this.id === undefined && entry.index > this.#replayedIndex) this.begin();
  }

  /** Takes the last publication for the identity. The caller has made sure that no member has or takes another. */
  begin(): void {
    const id = this.#lastPublication;
    if (id !== undefined) this.adopt({ id, splitOff: [] });
  }

  adopt({ id, splitOff }: SharedIncarnation): void {
    assert(this.id === undefined, 'only a forced start changes the history of a member');
    this.#ports.sink.log('info', 'this member belongs to a history', { history: id });
    this.#saveSoon({ id, splitOff, contradictedBy: undefined });
  }

  /**
   * `write` appends the entries of a start with `--force-new-cluster`. A crash in between leaves the incarnation
   * unknown, but never wrong.
   */
  async force(first: Entry, removed: readonly bigint[], write: () => Promise<void>): Promise<void> {
    const earlier = this.#record?.splitOff ?? [];
    await this.#save({ id: undefined, contradictedBy: undefined, restore: undefined });
    await write();
    const id = this.#fingerprintOf(first);
    const splitOff = [...earlier, ...removed.map((member) => member.toString(16))].slice(-SPLIT_OFF_MAX);
    await this.#save({ id, splitOff });
    this.#ports.sink.log('warn', 'the forced start begins a new history', {
      history: id,
      detail:
        '--force-new-cluster has created a separate cluster with the same cluster ID. The former members cannot rejoin it with their old data',
    });
  }

  noteContradiction(leaderIncarnation: string | undefined): void {
    this.#saveSoon({ contradictedBy: leaderIncarnation ?? '' });
  }

  /** The member has applied a new entry of its leader, or has taken a peer's state in place of its log, so the logs match. */
  noteCaughtUp(): void {
    const by = this.#record?.contradictedBy;
    if (by !== undefined && !this.differsFrom(by || undefined)) this.#saveSoon({ contradictedBy: undefined });
  }

  /** Resolves when all changes have been written. */
  settled(): Promise<void> {
    return this.#writing;
  }

  /** Retries a failed write once more, because the next opening knows only the file. */
  close(): Promise<void> {
    this.#isClosed = true;
    if (this.#retry !== undefined) this.#saveAgain();
    return this.settled();
  }

  #fingerprintOf({ index, term, data }: Entry, revision = 0): string {
    const digest = this.#ports.sha1(concatBytes([encodeUtf8(`${index} ${term} ${revision} `), data]));
    return digest.subarray(0, ID_BYTES).toHex();
  }

  #save(change: Partial<IncarnationRecord>): Promise<void> {
    const record = { ...must(this.#record, "the member's IDs are known"), ...change };
    this.#record = record;
    const saving = this.#writing.then(() =>
      writeIncarnation(this.#ports.disk, this.#ports.memberDir, record),
    );
    this.#writing = saving.catch(() => {});
    return saving;
  }

  /** A failed write is retried, because a repair cannot learn the incarnation from the peers as a start does. */
  #saveSoon(change: Partial<IncarnationRecord>): void {
    const { clock, sink } = this.#ports;
    this.#save(change).catch((error: Error) => {
      sink.log('warn', 'failed to save the history', {
        error: error.message,
        detail:
          'the file member/history, which identifies the cluster incarnation, could not be written. The member will retry',
        remedy: 'check the free disk space and the permissions of the data directory',
      });
      this.#retry?.cancel();
      if (this.#isClosed) return;
      this.#retry = clock.setTimer(INCARNATION_SAVE_PAUSE_MS, () => this.#saveAgain());
    });
  }

  #saveAgain(): void {
    this.#retry?.cancel();
    this.#retry = undefined;
    if (this.#record !== undefined) this.#saveSoon({});
  }
}
