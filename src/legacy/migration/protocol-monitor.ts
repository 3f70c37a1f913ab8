/**
 * Has a cluster go over to etcd's protocol once the operator has told every member so. While one is not told, or does not answer, or
 * is of a release that does not know the change, nothing happens, and the way back to that release stays open.
 */
import type { Clock, HttpClient, LogSink, Timer } from '../../platform/index.js';
import type { Member } from '../../server/index.js';
import { ProtocolChange, RequestKind } from '../../wire/index.js';
import { WANTED_PROTOCOL_PATH } from './protocol-probe.js';

const INTERVAL_MS = 2000;
const ANSWER_MS = 2000;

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

  /** Goes on until the log has changed. */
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
    const answers = await Promise.all(others.map(({ peerUrls }) => this.#isTold(peerUrls)));
    const isMoot = this.#isStopped || !this.#member.isLeader || machine.protocol.usesEtcdFormat;
    if (isMoot || answers.includes(false)) return;
    this.#parts.sink.log('info', "the cluster goes over to etcd's peer protocol", {
      members: others.length + 1,
    });
    const body = ProtocolChange.toBytes({ protocol: 'etcd' });
    // A lost one comes again with the next look.
    this.#member.propose(RequestKind.PROTOCOL_CHANGE, body, 0, body.length, {
      reply: () => {},
      finish: () => {},
    });
  }

  async #isTold(peerUrls: readonly string[]): Promise<boolean> {
    for (const url of peerUrls) {
      try {
        const { status, body } = await this.#parts.http.get(`${url}${WANTED_PROTOCOL_PATH}`, ANSWER_MS);
        return status === 200 && body === 'etcd';
      } catch {
        // Perhaps by the next URL.
      }
    }
    return false;
  }
}
