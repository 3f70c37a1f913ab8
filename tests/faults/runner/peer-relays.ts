/**
 * Partitions on loopback, without root: a relay listens at each member's peer URL and passes bytes on to where the member
 * really listens. On a way that is cut, bytes and the end of the connection wait until it heals, as they do in TCP.
 *
 * Who has dialled is read from `X-PeerURLs`, which comes with all of raft's messages in etcd's protocol. So it takes plain
 * text, and questions without that header (versions, probes, leases) are not cut; `tests/faults/netns` cuts everything.
 */
import {
  freePort,
  type MemberProcess,
  TcpRelay,
  type Valves,
  withLatency,
} from '../../support/harness/index.ts';

const CALLER = /\r\nx-peerurls: http:\/\/127\.0\.0\.1:(\d+)\r\n/i;
/** Enough for that header, should it come in two pieces. */
const OVERLAP_CHARS = 64;

export class PeerRelays {
  readonly #relays: TcpRelay[] = [];
  /** `from>to`, by peer ports. */
  readonly #cuts = new Set<string>();
  /** What has come on ways that are cut, in order. */
  readonly #held: (() => void)[] = [];
  readonly #roundTripsMs: readonly number[];

  /** The members take turns to get these round trips on the connections that they accept. */
  constructor(roundTripsMs: readonly number[] = []) {
    this.#roundTripsMs = roundTripsMs;
  }

  /** Before the member's first start. */
  async standBefore(member: MemberProcess): Promise<void> {
    const port = await freePort();
    member.addFlags(`--listen-peer-urls=http://127.0.0.1:${port}`);
    const { peerPort } = member;
    const roundTripMs = this.#roundTripsMs[this.#relays.length % this.#roundTripsMs.length];
    const valves = (): Valves =>
      this.#valves(peerPort, roundTripMs ? withLatency(roundTripMs).valves!() : {});
    this.#relays.push(await TcpRelay.open(port, { port: peerPort, valves }));
  }

  /** Cuts one direction, whichever of the two has dialled. */
  cut(from: MemberProcess, to: MemberProcess): void {
    this.#cuts.add(`${from.peerPort}>${to.peerPort}`);
  }

  heal(): void {
    this.#cuts.clear();
    for (const deliver of this.#held.splice(0)) deliver();
  }

  close(): void {
    for (const relay of this.#relays) relay.close();
  }

  #valves(callee: number, delays: Valves): Valves {
    let caller: string | undefined;
    let seen = '';
    return {
      toTarget: async (chunk, arrivedAt) => {
        if (caller === undefined) {
          seen = seen.slice(-OVERLAP_CHARS) + chunk.toString('latin1');
          caller = CALLER.exec(seen)?.[1];
        }
        await delays.toTarget?.(chunk, arrivedAt);
        await this.#whenWhole(`${caller}>${callee}`);
      },
      toClient: async (chunk, arrivedAt) => {
        await delays.toClient?.(chunk, arrivedAt);
        await this.#whenWhole(`${callee}>${caller}`);
      },
    };
  }

  async #whenWhole(way: string): Promise<void> {
    if (this.#cuts.has(way)) await new Promise<void>((resolve) => this.#held.push(resolve));
  }
}
