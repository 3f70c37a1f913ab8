/** Upkeep of the cluster. What concerns one member goes to the endpoint in `options`, else to any. */
import { AlarmAction, AlarmType, type HashKVResponse, type StatusResponse } from '../../../rpc/wire/index.ts';
import type { CallOptions } from '../engine/call-options.ts';
import { serializable } from '../json.ts';
import type { Rpcs } from '../rpc/rpc.ts';

export interface Alarm {
  readonly memberId: bigint;
  /** `NOSPACE`: the database has reached its quota. `CORRUPT`: the members' data differ. */
  readonly type: 'NOSPACE' | 'CORRUPT';
}

/** Maintenance of the cluster. Calls that concern one member go to the `endpoint` option, or else to any member. */
export class Maintenance {
  readonly #rpc: Rpcs;

  /** @internal */
  constructor(rpc: Rpcs) {
    this.#rpc = rpc;
  }

  /** The member's version, database size, leader and Raft indexes. */
  status(options?: CallOptions): Promise<StatusResponse> {
    return this.#rpc.maintenance.status({}, options);
  }

  async alarms(options?: CallOptions): Promise<Alarm[]> {
    const { alarms } = await this.#rpc.maintenance.alarm({ action: AlarmAction.GET }, options);
    return alarms.map(({ memberId, alarm }) =>
      serializable<Alarm>({ memberId, type: alarm === AlarmType.CORRUPT ? 'CORRUPT' : 'NOSPACE' }),
    );
  }

  /** Clears an alarm. Remove its cause first. */
  async disarm({ memberId, type }: Alarm, options?: CallOptions): Promise<void> {
    const request = { action: AlarmAction.DEACTIVATE, memberId, alarm: AlarmType[type] };
    await this.#rpc.maintenance.alarm(request, options);
  }

  /** Returns the space of compacted data to the file system. An etcd member does not serve requests meanwhile. */
  async defragment(options?: CallOptions): Promise<void> {
    await this.#rpc.maintenance.defragment({}, options);
  }

  /** Discards the history before a revision. With `physical`, resolves only when it has been removed from the database. */
  async compact(
    revision: number,
    { physical = false, ...options }: CallOptions & { readonly physical?: boolean | undefined } = {},
  ): Promise<void> {
    await this.#rpc.kv.compact({ revision, physical }, options);
  }

  /** The hash of the member's keys up to a revision; 0 means the current one. It is equal on all healthy members. */
  hash(revision = 0, options?: CallOptions): Promise<HashKVResponse> {
    return this.#rpc.maintenance.hashKv({ revision }, options);
  }

  /** Makes another member the leader. Send it to the current leader's `endpoint`. */
  async moveLeader(targetId: bigint, options?: CallOptions): Promise<void> {
    await this.#rpc.maintenance.moveLeader({ targetId }, options);
  }

  /** Streams a snapshot file of the member's database, which `etcdutl snapshot restore` accepts. */
  async *snapshot(options?: CallOptions): AsyncGenerator<Uint8Array, void> {
    for await (const { blob } of this.#rpc.snapshot(options)) yield blob;
  }
}
