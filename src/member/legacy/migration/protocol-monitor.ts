/**
 * Switches a cluster to etcd's protocol once the operator has configured every member for it. While any member is not
 * configured, does not respond or runs a release without the switch, nothing happens and a rollback remains possible.
 */
import type { Clock, HttpClient, LogSink, Timer } from '../../../base/platform/index.js';
import { ProtocolChange, RequestKind } from '../../../rpc/wire/index.js';
import type { Member } from '../../server/index.js';
import { WANTED_PROTOCOL_PATH } from './protocol-probe.js';

const INTERVAL_MS = 2000;
const RESPONSE_MS = 2000;

export interface ProtocolMonitorParts {
  readonly clock: Clock;
  readonly http: HttpClient;
  readonly sink: LogSink;
}

export class ProtocolMonitor {
  readonly #member: Pick<Member, 'isLeader' | 'propose' | 'machine' | 'options'>;
  readonly #parts: ProtocolMonitorParts;
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(
    member: Pick<Member, 'isLeader' | 'propose' | 'machine' | 'options'>,
    parts: ProtocolMonitorParts,
  ) {
    this.#member = member;
    this.#parts = parts;
  }

  /** Polls until the log has switched. */
  start(): void {
    if (this.#isStopped || this.#member.machine.protocol.usesEtcdFormat) return;
    this.#timer = this.#parts.clock.setTimer(INTERVAL_MS, () => {
      void this.#look().then(() => this.start());
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  async #look(): Promise<void> {
    const { isLeader, machine, options } = this.#member;
    if (!isLeader) return;
    const others = machine.cluster.list().filter(({ id }) => id !== options.memberId);
    const responses = await Promise.all(others.map(({ peerUrls }) => this.#isTold(peerUrls)));
    const isMoot = this.#isStopped || !this.#member.isLeader || machine.protocol.usesEtcdFormat;
    if (isMoot || responses.includes(false)) return;
    this.#parts.sink.log('info', "the cluster goes over to etcd's peer protocol", {
      members: others.length + 1,
    });
    const body = ProtocolChange.toBytes({ protocol: 'etcd' });
    // A lost proposal is retried at the next poll.
    this.#member.propose(RequestKind.PROTOCOL_CHANGE, body, 0, body.length, {
      reply: () => {},
      finish: () => {},
    });
  }

  async #isTold(peerUrls: readonly string[]): Promise<boolean> {
    for (const url of peerUrls) {
      try {
        const { status, body } = await this.#parts.http.get(`${url}${WANTED_PROTOCOL_PATH}`, RESPONSE_MS);
        return status === 200 && body === 'etcd';
      } catch {
        // The next URL may work.
      }
    }
    return false;
  }
}
