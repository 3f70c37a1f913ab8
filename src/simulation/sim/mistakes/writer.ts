/** A client that writes to any member that serves, remembers what was acknowledged, and checks its reads against that. */
import { Status } from '../../../rpc/transport/index.ts';
import { PutRequest, RangeRequest, RangeResponse } from '../../../rpc/wire/index.ts';
import { demand } from '../violation.ts';
import { KV_METHODS } from '../workload/kv-call.ts';
import { type HeldWrites, valueOfWrite } from './held-writes.ts';
import type { Incarnation, Incarnations } from './incarnations.ts';
import type { Machine, Site } from './site.ts';

const TIMEOUT_MS = 1500;
const ALL_KEYS = Uint8Array.of(0);
const EVERYTHING = RangeRequest.toBytes(
  RangeRequest.create({ key: ALL_KEYS, rangeEnd: ALL_KEYS, keysOnly: true }),
);

interface Write {
  readonly id: number;
  readonly incarnation: Incarnation | undefined;
  /** Names the process and the term of the leader. */
  readonly leadership: string | undefined;
}

export class Writer {
  readonly #site: Site;
  readonly #incarnations: Incarnations;
  readonly #held: HeldWrites;
  readonly #writes: Write[] = [];
  #lastId = 0;
  answered = 0;
  unknown = 0;

  constructor(site: Site, incarnations: Incarnations, held: HeldWrites) {
    this.#site = site;
    this.#incarnations = incarnations;
    this.#held = held;
  }

  get acknowledged(): number {
    return this.#writes.length;
  }

  /** Resolves with whether the write was acknowledged. */
  async write(machine: Machine): Promise<boolean> {
    const id = ++this.#lastId;
    const request = PutRequest.toBytes(
      PutRequest.create({ key: Uint8Array.of(1, id >> 8, id), value: valueOfWrite(id) }),
    );
    if ((await this.#call(machine, KV_METHODS.put, request)) === undefined) return false;
    this.#incarnations.look();
    this.#writes.push({
      id,
      incarnation: this.#incarnations.of(machine),
      leadership: this.#leadershipAt(machine),
    });
    this.#held.acknowledged(id);
    return true;
  }

  /**
   * Resolves with whether a linearizable read succeeded. It must show the earlier writes of its cluster incarnation. If
   * that incarnation has lost some, it must still show those of the present leader.
   */
  async read(machine: Machine): Promise<boolean> {
    const earlier = [...this.#writes];
    const leadership = this.#leadershipAt(machine);
    const response = await this.#call(machine, KV_METHODS.range, EVERYTHING);
    if (response === undefined) return false;
    this.#incarnations.look();
    const incarnation = this.#incarnations.of(machine);
    if (incarnation === undefined) return true;
    const isSteady = leadership !== undefined && leadership === this.#leadershipAt(machine);
    const shown = new Set(RangeResponse.decode(response).kvs.map(({ key }) => (key[1]! << 8) | key[2]!));
    const missing = earlier
      .filter((write) => write.incarnation === incarnation && !shown.has(write.id))
      .filter((write) => incarnation.forgetful.size === 0 || (isSteady && write.leadership === leadership))
      .map(({ id }) => id);
    demand(
      missing.length === 0,
      () => `a read at ${machine.host.name} lacks the acknowledged writes ${missing}`,
    );
    return true;
  }

  /** Undefined unless exactly one process can be the leader that this member follows. */
  #leadershipAt({ host, data }: Machine): string | undefined {
    const own = host.process;
    const leaders = this.#site.machines.filter(
      (each) => each.host.memberId === own?.member.leader && each.data?.history === data?.history,
    );
    const leader = leaders.length === 1 ? leaders[0]!.host : undefined;
    const node = leader?.process?.node;
    const isLeading = node?.role === 'leader' && node.term === own?.node.term;
    return isLeading ? `${leader!.name} ${leader!.life} ${node.term}` : undefined;
  }

  async #call({ host }: Machine, path: string, request: Uint8Array): Promise<Uint8Array | undefined> {
    if (host.state !== 'up') return undefined;
    const response = await new Promise<Uint8Array | undefined>((resolve) => {
      let message: Uint8Array | undefined;
      const call = host.call(path, request, {
        message: (bytes) => {
          message = bytes;
          return true;
        },
        end: (code) => resolve(code === Status.OK ? message : undefined),
        lost: () => resolve(undefined),
      });
      this.#site.queue.after(TIMEOUT_MS, 'timer', () => {
        if (!call.finished) call.cancel();
        resolve(undefined);
      });
    });
    if (response === undefined) this.unknown++;
    else this.answered++;
    return response;
  }
}
