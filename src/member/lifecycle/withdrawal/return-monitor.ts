/**
 * What a member that has stopped serving for lack of memory learns from its peers, and what it tells its operator,
 * until it can serve again.
 */
import {
  heapNeededFor,
  heapWantedFor,
  type Memory,
  memoryNeededFor,
  memoryPlan,
} from '../../../base/memory/index.ts';
import { type Clock, mebibytesText } from '../../../base/platform/index.ts';
import { capacityOf, type DataSize, type MemberIncarnation, type Withdrawal } from '../../server/index.ts';
import type { MemberFiles } from '../ports.ts';
import { isServing } from '../start/member-report.ts';
import { isRunning, type PeerPoller, type RunningResponse, withoutForeign } from '../start/peer-poller.ts';
import { decideOnReturn } from './decisions.ts';
import { PATIENCE_ELECTIONS, RETURN_SHARE } from './limits.ts';
import { WITHDRAWAL_MARK_NAME } from './withdrawal-mark.ts';

export interface ReturnMonitorParts {
  readonly clock: Clock;
  readonly files: Pick<MemberFiles, 'folders'>;
  readonly incarnation: MemberIncarnation;
  readonly poller: PeerPoller;
  readonly electionMs: number;
  readonly listedUrls: readonly string[];
  readonly readMemory: () => Memory;
}

function largestOf(sizes: readonly DataSize[]): DataSize {
  const most = (name: keyof DataSize): number => Math.max(...sizes.map((size) => size[name]));
  return { dataBytes: most('dataBytes'), leaseBytes: most('leaseBytes') };
}

export class ReturnMonitor {
  readonly #withdrawal: Withdrawal;
  readonly #parts: ReturnMonitorParts;
  #peerUrls: readonly string[];
  /** etcd members do not report it. */
  #cluster: DataSize;
  #memory: Memory;
  #isMember = true;
  #hasQuorum = false;
  #lacksQuorumSince: number | undefined;

  constructor(withdrawal: Withdrawal, parts: ReturnMonitorParts) {
    this.#withdrawal = withdrawal;
    this.#parts = parts;
    this.#peerUrls = withdrawal.peerUrls;
    this.#cluster = withdrawal.own;
    this.#memory = parts.readMemory();
  }

  get memoryNeededBytes(): number {
    return memoryNeededFor(this.#toHold().dataBytes);
  }

  get reason(): string {
    const { files } = this.#parts;
    const quorum =
      this.#lacksQuorumSince === undefined
        ? ''
        : ' The other members have no quorum without it: start the members that are down.';
    const standing = this.#isMember
      ? ` It resumes serving automatically when it has that much.${quorum}`
      : ' The cluster has removed it in the meantime.';
    const wouldFit =
      this.#cluster.dataBytes < capacityOf(memoryPlan(this.#memory), this.#cluster).limitBytes * RETURN_SHARE;
    // Without a quorum, a replacement would destroy the vote that can restore it.
    const replacing =
      this.#hasQuorum && wouldFit && !this.#canLoadOwnData()
        ? " The cluster's current data would fit into its memory, so you can also replace this member."
        : '';
    return (
      `this member has withdrawn (stopped serving), because it has too little memory for the data: ${this.#needs()}.${standing}${replacing} ` +
      `To let it try with less memory, delete ${files.folders.memberDir}/${WITHDRAWAL_MARK_NAME} and restart it`
    );
  }

  /** Asks the peers once. Resolves with why the member returns, or with undefined if it does not. */
  async look(): Promise<string | undefined> {
    const { clock, incarnation, poller, electionMs, listedUrls, readMemory } = this.#parts;
    const withdrawal = this.#withdrawal;
    const responses = withoutForeign(await poller.explore([...this.#peerUrls, ...listedUrls]), incarnation);
    const peers = [...responses.values()]
      .filter(isRunning)
      .filter(({ cluster }) => cluster.clusterId === withdrawal.clusterId);
    this.#noteSizes(peers);
    await this.#noteQuorum(peers);
    this.#memory = readMemory();
    const since = this.#lacksQuorumSince;
    const decision = decideOnReturn({
      ...capacityOf(memoryPlan(this.#memory), this.#cluster),
      canLoadOwnData: this.#canLoadOwnData(),
      clusterBytes: this.#cluster.dataBytes,
      isNeeded: since !== undefined && clock.now() - since >= PATIENCE_ELECTIONS * electionMs,
    });
    if (decision === 'needed') return 'the other members have no quorum without it';
    return decision && `the data fits into its memory of ${mebibytesText(this.#memory.bytes)}`;
  }

  /** The heap does not grow while the process runs, so more memory may not be enough. */
  #needs(): string {
    const { bytes, heapBytes, source } = this.#memory;
    const neededBytes = this.memoryNeededBytes;
    const { leaseBytes } = this.#toHold();
    const enlargedBytes = Math.max(bytes, neededBytes);
    const plan = memoryPlan({ ...this.#memory, bytes: enlargedBytes });
    const memory = `it has ${mebibytesText(bytes)}${source === 'flag' ? ' (set by --memory-limit)' : ''}, and needs at least ${mebibytesText(neededBytes)}`;
    if (leaseBytes < plan.leaseBytes * RETURN_SHARE) return memory;
    const wantedBytes = Math.max(heapNeededFor(leaseBytes, plan.burstBytes), heapWantedFor(enlargedBytes));
    const heap = `its JavaScript heap has ${mebibytesText(heapBytes)}, and needs a restart with ${mebibytesText(wantedBytes)} (if quoin does not choose that size automatically, set NODE_OPTIONS=--max-old-space-size=${wantedBytes / 2 ** 20})`;
    return neededBytes > bytes ? `${memory}; ${heap}` : heap;
  }

  #canLoadOwnData(): boolean {
    const { own } = this.#withdrawal;
    return own.dataBytes <= capacityOf(memoryPlan(this.#memory), own).ceilingBytes;
  }

  #toHold(): DataSize {
    return this.#canLoadOwnData() ? this.#cluster : largestOf([this.#cluster, this.#withdrawal.own]);
  }

  /** A peer that does not serve may have only part of the data. */
  #noteSizes(peers: readonly RunningResponse[]): void {
    const reports = peers.flatMap(({ report }) => (report?.memory === undefined ? [] : [report]));
    const sizes = reports.map(({ memory }) => memory!);
    this.#cluster = largestOf(reports.some(isServing) ? sizes : [this.#cluster, ...sizes]);
  }

  /** If no peer runs, this member would not make a quorum either. */
  async #noteQuorum(peers: readonly RunningResponse[]): Promise<void> {
    const { clock, poller } = this.#parts;
    const { memberId } = this.#withdrawal;
    const askedAt = clock.now();
    const view = await poller.current(peers);
    this.#hasQuorum = view !== undefined;
    if (view !== undefined) {
      const { members } = view.cluster;
      this.#isMember = members.some(({ id }) => id === memberId);
      this.#peerUrls = members.flatMap(({ id, peerUrls }) => (id === memberId ? [] : peerUrls));
    }
    const isVoter = peers.some(({ cluster }) =>
      cluster.members.some(({ id, isLearner }) => id === memberId && !isLearner),
    );
    this.#lacksQuorumSince = view === undefined && isVoter ? (this.#lacksQuorumSince ?? askedAt) : undefined;
  }
}
