/** The admission loops of a restored member, with its real history file. A script plays its log and its peers, one poll at a time. */
import { createHash } from 'node:crypto';
import { Incarnation } from '../../../src/member/lifecycle/incarnation/incarnation.ts';
import {
  admitOwnMembers,
  keepOutUnpublished,
} from '../../../src/member/lifecycle/incarnation/old-members.ts';
import {
  needsRestoreGuard,
  RestoreGuard,
  type RestoreGuardParts,
} from '../../../src/member/lifecycle/incarnation/restore-guard.ts';
import type { MemberReport } from '../../../src/member/lifecycle/start/member-report.ts';
import type { PeerResponse } from '../../../src/member/lifecycle/start/peer-poller.ts';
import type { StateHash } from '../../../src/rpc/wire/index.ts';
import { MemoryDisk } from '../../../src/store/storage/index.ts';
import { ManualClock } from '../../support/fixtures/manual-clock.ts';

export const [OWN, B, C, ADDED] = [1n, 2n, 3n, 4n];
export const KEYS: StateHash = { revision: 10, compactRevision: -1, hash: 7 };
const IDS = { clusterId: 1n, memberId: OWN };
const RESTORED_INDEX = 3;

/** What a member's data says of its cluster. */
interface View {
  readonly lists?: readonly bigint[];
  readonly published?: readonly bigint[];
}

export interface ScriptedPeer extends View {
  /** etcd has none. */
  readonly report?: Partial<MemberReport>;
  /** Without them, a request for its hash fails. */
  readonly keys?: StateHash;
  readonly isConnected?: boolean;
}

const membersOf = ({ lists = [OWN, B, C], published = [] }: View) =>
  lists.map((id) => ({
    id,
    name: '',
    isLearner: false,
    peerUrls: [`${id}`],
    clientUrls: published.includes(id) ? ['client'] : [],
  }));

export class ScriptedPeers {
  readonly peers = new Map<bigint, ScriptedPeer>();
  readonly store = { revision: KEYS.revision, compactedRevision: -1 };
  view: View = {};
  leader = 0n;
  hasHadLeader = false;
  catchesUp = true;
  conflicts = '';
  failure: Error | undefined;
  incarnation!: Incarnation;
  readonly disk = new MemoryDisk();
  #isReady = false;
  #resume = (): void => {};
  #onPause = (): void => {};
  #loops: Promise<void> | undefined;

  /** Opens the member, or opens it again after a crash. */
  async open(): Promise<void> {
    await this.disk.makeDir('member');
    this.incarnation = await Incarnation.load({
      disk: this.disk,
      clock: new ManualClock(),
      memberDir: 'member',
      instance: 'own',
      sha1: (bytes) => createHash('sha1').update(bytes).digest(),
      sink: { log() {} },
      onConflict: (_, text) => {
        this.conflicts += `${text}\n`;
      },
    });
    this.incarnation.bind(IDS);
    const parts = this.#parts();
    const guard = needsRestoreGuard(parts.member, this.incarnation) ? new RestoreGuard(parts) : undefined;
    await guard?.begin();
    keepOutUnpublished(parts);
    this.#loops = this.#pause()
      .then(() => guard?.run())
      .then(() => admitOwnMembers(parts));
  }

  async poll(rounds = 1): Promise<void> {
    for (let i = 0; i < rounds; i++) {
      const paused = new Promise<void>((resolve) => {
        this.#onPause = resolve;
      });
      this.#resume();
      await Promise.race([paused, this.#loops]);
    }
  }

  /** Two polls suffice to request a peer's hash and to judge it. */
  meet(id: bigint, peer: ScriptedPeer, rounds = 2): Promise<void> {
    this.peers.set(id, peer);
    return this.poll(rounds);
  }

  serve(): void {
    this.#isReady = true;
    this.incarnation.peers.endVetting();
  }

  stateOf(id: bigint): 'out' | 'unconfirmed' | 'admitted' {
    if (!this.incarnation.peers.admits(id)) return 'out';
    return this.incarnation.peers.unconfirmed.includes(id) ? 'unconfirmed' : 'admitted';
  }

  #pause(): Promise<void> {
    return new Promise((resolve) => {
      this.#resume = resolve;
      this.#onPause();
    });
  }

  #responseAt(peerUrl: string): [string, PeerResponse][] {
    const peer = this.peers.get(BigInt(peerUrl));
    if (peer === undefined) return [];
    const cluster = { clusterId: IDS.clusterId, peerUrl, members: membersOf(peer) };
    return [
      [peerUrl, { cluster, report: peer.report && { instance: 'first', memberId: peerUrl, ...peer.report } }],
    ];
  }

  #hashOf(id: bigint, revision: number): StateHash | undefined {
    const peer = this.peers.get(id);
    if (id !== OWN) return peer?.isConnected === false ? undefined : peer?.keys;
    if (revision > this.store.revision) return undefined;
    return {
      ...KEYS,
      revision: revision || this.store.revision,
      compactRevision: this.store.compactedRevision,
    };
  }

  #parts(): RestoreGuardParts {
    const list = () => membersOf(this.view);
    const member = {
      options: IDS,
      beginsRestored: true,
      machine: {
        cluster: { list, get: (id: bigint) => list().find((each) => each.id === id) },
        store: this.store,
        auth: { userNames: () => [], roleNames: () => [] },
        lessor: { all: () => [] },
        appliedIndex: RESTORED_INDEX,
      },
      storageChecks: {
        comparison: {
          hashOf: (id: bigint, revision: number, done: (hash?: StateHash) => void) =>
            done(this.#hashOf(id, revision)),
        },
      },
      describe: () => ({ outline: { applied: RESTORED_INDEX, terms: [{ term: 1 }] } }),
      raftStatus: () => ({ lastIndex: RESTORED_INDEX + Number(this.hasHadLeader) }),
      connectedSince: (id: bigint) => (this.peers.get(id)?.isConnected === false ? undefined : 0),
      fail: (error: Error) => {
        this.failure = error;
      },
    };
    Object.defineProperties(member, {
      isReady: { get: () => this.#isReady },
      leader: { get: () => this.leader },
      isLeader: { get: () => this.leader === OWN },
    });
    const poller = { ask: async (urls: string[]) => new Map(urls.flatMap((url) => this.#responseAt(url))) };
    const waits = {
      within: () => this.#pause(),
      until: (work: unknown) => work,
      succeeds: async () => this.catchesUp,
    };
    return { member, incarnation: this.incarnation, poller, waits } as unknown as RestoreGuardParts;
  }
}
