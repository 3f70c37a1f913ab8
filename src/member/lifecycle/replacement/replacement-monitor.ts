/**
 * Looks for the record that a restore has replaced this cluster, while the member runs. A cluster that has come up from a
 * full stop then stops serving. One that has been serving all along only reports it (docs/decisions/0026-one-secret.md).
 */
import type { Clock, LogSink } from '../../../base/platform/index.ts';
import { type Member, ReplacedError, type Replacement } from '../../server/index.ts';
import type { CancellableWait } from '../start/cancellable-wait.ts';
import type { OwnReport } from '../start/member-report.ts';
import { quorumOf } from '../start/never-ran.ts';
import { type PeerPoller, responseAt, responseOf } from '../start/peer-poller.ts';
import { type Continuity, FULL_STOP_MS } from './continuity.ts';
import { type ReplacementRecords, retryMsOf } from './records.ts';

const ROUND_MS = 1000;

/** A cluster that has served for so long without an answer from the archive is in use, and must not stop later. */
const UNANSWERED_MS_MAX = 5 * 60_000;

export interface ReplacementMonitorParts {
  readonly records: ReplacementRecords;
  readonly continuity: Continuity;
  readonly member: Pick<Member, 'hasLeader' | 'machine' | 'options' | 'describe' | 'fail'>;
  readonly report: Pick<OwnReport, 'settings' | 'replaced'>;
  readonly poller: Pick<PeerPoller, 'ask'>;
  readonly waits: CancellableWait;
  readonly clock: Clock;
  readonly sink: LogSink;
}

export class ReplacementMonitor {
  readonly #parts: ReplacementMonitorParts;
  readonly #freeToUpload = Promise.withResolvers<void>();
  #record: Replacement | undefined;
  #looking: Promise<void> | undefined;
  #looked = { at: Number.NEGATIVE_INFINITY, wasLed: false, hasFailed: false };
  #publishing: 'later' | 'begun' | 'failed' | 'done' = 'later';

  constructor(parts: ReplacementMonitorParts) {
    this.#parts = parts;
  }

  /** One upload of a replaced cluster would give the archive a fork. A failed look does not hold the backup up. */
  get freeToUpload(): Promise<void> {
    return this.#freeToUpload.promise;
  }

  /** The record goes out at once, because an old cluster that starts before it is there goes on serving. */
  noteServing(): void {
    this.#publishing = 'begun';
    void this.#publish();
  }

  async run(): Promise<void> {
    const { member, continuity, waits, clock } = this.#parts;
    for (;;) {
      const ledMs = member.hasLeader ? continuity.noteLeader() : 0;
      if (this.#record === undefined && ledMs >= UNANSWERED_MS_MAX) continuity.confirm(clock.now());
      if (this.#looking === undefined && this.#isLookDue())
        this.#looking = this.#look().finally(() => (this.#looking = undefined));
      const record = this.#record;
      const hasStopped = !continuity.isUnbroken && (await this.#askPeers());
      if (hasStopped && record !== undefined && record.id === this.#record?.id)
        return member.fail(new ReplacedError(record));
      if (continuity.isUnbroken) this.#freeToUpload.resolve();
      // A record that has arrived during this round is acted on at once.
      if (record !== undefined || this.#record === undefined) await waits.within(ROUND_MS, this.#looking);
    }
  }

  #isLookDue(): boolean {
    const { member, continuity, records, clock } = this.#parts;
    const { at, wasLed, hasFailed } = this.#looked;
    if (!continuity.isUnbroken && member.hasLeader && !wasLed) return true;
    const isSettled =
      continuity.isUnbroken && this.#record === undefined && !hasFailed && this.#publishing !== 'failed';
    return clock.now() - at >= (isSettled ? records.intervalMs : retryMsOf(records));
  }

  async #look(): Promise<void> {
    const { member, continuity, records, clock } = this.#parts;
    const [began, wasLed] = [clock.now(), member.hasLeader];
    // The backup reports an archive that cannot be read.
    const found = await records.look().catch(() => undefined);
    if (found !== undefined) this.#note(found.find(({ isWithdrawn }) => !isWithdrawn));
    // An answer from before the election says nothing about a restore that has happened since.
    if (found !== undefined && this.#record === undefined && wasLed) continuity.confirm(began);
    if (this.#record === undefined) this.#freeToUpload.resolve();
    if (this.#publishing === 'failed') await this.#publish();
    this.#looked = { at: clock.now(), wasLed, hasFailed: found === undefined };
  }

  async #publish(): Promise<void> {
    try {
      await this.#parts.records.publish();
      this.#publishing = 'done';
    } catch (error) {
      if (this.#publishing === 'begun') {
        this.#parts.sink.log('warn', 'failed to record which cluster this one replaces; retrying', {
          error: (error as Error).message,
        });
      }
      this.#publishing = 'failed';
    }
  }

  #note(record: Replacement | undefined): void {
    const { records, report, sink } = this.#parts;
    if (record?.id === this.#record?.id) return;
    this.#record = record;
    report.replaced = record && `${record.text}. If that was a mistake, run "${records.withdrawal}"`;
    if (record === undefined) return sink.log('info', 'the replacement record no longer applies', {});
    sink.log('error', 'the archive records that this cluster has been replaced', {
      record: report.replaced,
      detail: 'the cluster stops serving when it comes up from a full stop',
    });
  }

  /** Resolves with true if the answers prove that the cluster has had a full stop. */
  async #askPeers(): Promise<boolean> {
    const { member, continuity, report, poller, clock } = this.#parts;
    const { clusterId, memberId } = member.options;
    const { cluster } = member.machine;
    const others = cluster.list().filter(({ id }) => id !== memberId);
    const askedAt = clock.now();
    const urls = others.flatMap(({ peerUrls }) => peerUrls);
    const responses = await poller.ask(urls, 'fresh');
    const witnesses = new Set([memberId]);
    for (const other of others) {
      const theirs = responseAt(responses, other.peerUrls)?.report;
      const isRunning = responseOf(responses, clusterId, other) !== undefined;
      if (!isRunning && theirs?.token !== report.settings.token) continue;
      // A running member that does not look for records, as in release 0.10, would go on serving.
      continuity.confirm(askedAt - (theirs?.pauseMs ?? (isRunning ? 0 : FULL_STOP_MS)));
      witnesses.add(other.id);
    }
    const voters = cluster.voters();
    return (
      !continuity.isUnbroken &&
      voters.filter(({ id }) => witnesses.has(id)).length >= quorumOf(voters.length) &&
      member.describe().hears.every((id) => witnesses.has(id))
    );
  }
}
