/**
 * Maintains the cluster version. The leader polls the members' versions and proposes the lowest.
 * The cluster version rises automatically and falls only during a downgrade.
 */
import type { Clock, LogSink, Timer } from '../../../base/platform/index.ts';
import { ClusterVersion, DowngradeTarget, RequestKind } from '../../../rpc/wire/index.ts';
import type { Member } from '../member.ts';
import { MINOR_MIN } from '../membership/etcd-version.ts';
import type { MemberRequests } from '../peer-network.ts';

/** etcd polls at the same interval. */
const INTERVAL_MS = 4000;
/** The interval until the cluster has a version, because no member can join before that. */
const FIRST_INTERVAL_MS = 100;

export class VersionMonitor {
  readonly #member: Pick<Member, 'isLeader' | 'propose' | 'machine' | 'options'>;
  readonly #requests: Pick<MemberRequests, 'versions'>;
  readonly #clock: Clock;
  readonly #sink: LogSink;
  /** This member's own version. */
  readonly #ownVersion: () => string;
  #timer: Timer | undefined;

  constructor(
    member: Pick<Member, 'isLeader' | 'propose' | 'machine' | 'options'>,
    queries: Pick<MemberRequests, 'versions'>,
    ports: { readonly clock: Clock; readonly sink: LogSink },
    ownVersion: () => string,
  ) {
    this.#member = member;
    this.#requests = queries;
    this.#clock = ports.clock;
    this.#sink = ports.sink;
    this.#ownVersion = ownVersion;
  }

  start(): void {
    const isMissing = this.#member.machine.version.text === '';
    this.#timer = this.#clock.setTimer(isMissing ? FIRST_INTERVAL_MS : INTERVAL_MS, () => {
      this.start();
      if (this.#member.isLeader) this.#ask();
    });
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #ask(): void {
    const { machine, options } = this.#member;
    const minors = [minorOf(this.#ownVersion())!];
    // The cluster version cannot rise above this member's own.
    if (!machine.downgrade.target.enabled && machine.version.minor >= minors[0]!) return;
    const others = machine.cluster.list().filter(({ id }) => id !== options.memberId);
    let responses = 0;
    const decide = (): void => {
      // The lowest version is unknown until every member has reported its own.
      if (++responses > others.length && minors.length === responses) this.#decide(minors);
    };
    for (const { id } of others) {
      this.#requests.versions(id, (versions) => {
        const minor = versions === undefined ? undefined : minorOf(versions.server);
        if (minor !== undefined) minors.push(minor);
        decide();
      });
    }
    decide();
  }

  #decide(minors: readonly number[]): void {
    if (!this.#member.isLeader) return;
    const { version, downgrade } = this.#member.machine;
    const lowest = Math.min(...minors);
    const { enabled, version: wanted } = downgrade.target;
    const target = enabled ? minorOf(wanted) : undefined;
    // No Quoin member could follow this downgrade, and an etcd 3.5 leader does not run ahead of its members either.
    if (target !== undefined && target < MINOR_MIN) return;
    if (target !== undefined && target < version.minor) return this.#setVersion(target);
    if (target !== undefined && minors.every((minor) => minor === target)) return this.#endDowngrade();
    if (target === undefined && lowest > version.minor) this.#setVersion(lowest);
  }

  #setVersion(minor: number): void {
    const { text } = this.#member.machine.version;
    const version = `3.${minor}.0`;
    this.#sink.log('info', text === '' ? 'setting up initial cluster version' : 'updating cluster version', {
      from: text,
      to: version,
    });
    this.#propose(RequestKind.CLUSTER_VERSION, ClusterVersion.toBytes({ version }));
  }

  #endDowngrade(): void {
    this.#sink.log('info', 'the cluster has been downgraded', { version: this.#member.machine.version.text });
    this.#propose(RequestKind.DOWNGRADE_TARGET, DowngradeTarget.toBytes({ enabled: false, version: '' }));
  }

  /** A lost proposal is retried in the next interval. */
  #propose(kind: RequestKind, body: Uint8Array): void {
    this.#member.propose(kind, body, 0, body.length, { reply: () => {}, finish: () => {} });
  }
}

function minorOf(version: string): number | undefined {
  const match = /^v?3\.(\d+)\./.exec(version);
  return match === null ? undefined : Number(match[1]);
}
