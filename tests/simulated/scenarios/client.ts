/** Calls the services of one simulated member. It never retries, and a failed call rejects with the server's error text. */

import { decodeLossless, encodeUtf8 } from '../../../src/base/stdx/index.ts';
import * as wire from '../../../src/rpc/wire/index.ts';
import type { SimHost } from '../../../src/simulation/sim/index.ts';
import type { SimCall } from '../../../src/simulation/sim/sim-call.ts';

const TIMEOUT_MS = 10_000;
const ROOT = { name: 'root', password: 'secret' };

interface Codec<T> {
  create(fields: Partial<T>): T;
  toBytes(message: T): Uint8Array;
  decode(bytes: Uint8Array): T;
}

type Traits = Partial<Pick<SimCall, 'timeoutMs' | 'mayLeaveUnseen'>>;

export class Client {
  readonly #host: SimHost;

  constructor(host: SimHost) {
    this.#host = host;
  }

  #call<Q, R>(
    method: string,
    request: Codec<Q>,
    response: Codec<R>,
    fields: Partial<Q>,
    token?: string,
    traits: Traits = {},
  ): Promise<R> {
    const host = this.#host;
    return new Promise((resolve, reject) => {
      if (host.state !== 'up') return reject(new Error(`${host.name} is ${host.state}`));
      const call = host.call(
        `/etcdserverpb.${method}`,
        request.toBytes(request.create(fields)),
        {
          message: (bytes) => {
            resolve(response.decode(bytes));
            return true;
          },
          end: (_code, text) => reject(new Error(text)),
          lost: () => reject(new Error('the connection was lost')),
        },
        token,
      );
      Object.assign(call, traits);
      host.parts.queue.after(TIMEOUT_MS, 'timer', () => {
        if (!call.finished) call.cancel();
        reject(new Error('deadline exceeded'));
      });
    });
  }

  put(key: string, value: string, lease = 0n) {
    const fields = { key: encodeUtf8(key), value: encodeUtf8(value), lease };
    return this.#call('KV/Put', wire.PutRequest, wire.PutResponse, fields);
  }

  /** Resolves with `OK`, or with the error's text. The client keeps waiting after its deadline, so that it learns the outcome. */
  tryPut(key: string, value: string, traits: Traits): Promise<string> {
    const fields = { key: encodeUtf8(key), value: encodeUtf8(value) };
    return this.#call('KV/Put', wire.PutRequest, wire.PutResponse, fields, undefined, traits).then(
      () => 'OK',
      (error) => error.message,
    );
  }

  /** Begins a put, and returns the function with which its client leaves. */
  beginPut(key: string): () => void {
    const request = wire.PutRequest.toBytes(wire.PutRequest.create({ key: encodeUtf8(key) }));
    const listener = { message: () => true, end: () => {}, lost: () => {} };
    const call = this.#host.call('/etcdserverpb.KV/Put', request, listener);
    return () => call.cancel();
  }

  /** Puts empty values in one transaction. */
  putAll(keys: readonly string[]) {
    const success = keys.map((key) =>
      wire.RequestOp.create({ requestPut: wire.PutRequest.create({ key: encodeUtf8(key) }) }),
    );
    return this.#call('KV/Txn', wire.TxnRequest, wire.TxnResponse, { success });
  }

  async get(key: string, revision = 0): Promise<string | undefined> {
    const { kvs } = await this.#call('KV/Range', wire.RangeRequest, wire.RangeResponse, {
      key: encodeUtf8(key),
      revision,
    });
    return kvs[0] && decodeLossless(kvs[0].value);
  }

  /** Returns a list that grows by the revision of each event. */
  watch(key: string, startRevision: number): number[] {
    const revisions: number[] = [];
    const call = this.#host.call('/etcdserverpb.Watch/Watch', undefined, {
      message: (bytes) => {
        for (const { kv } of wire.WatchResponse.decode(bytes).events) revisions.push(kv!.modRevision);
        return true;
      },
      end: () => {},
      lost: () => {},
    });
    const createRequest = wire.WatchCreateRequest.create({ key: encodeUtf8(key), startRevision });
    const request = wire.WatchRequest.toBytes(wire.WatchRequest.create({ createRequest }));
    this.#host.parts.queue.after(1, 'timer', () => call.write(request));
    return revisions;
  }

  /** Opens a watch, asks for its progress once, and resolves with the first revision of at least `least` that it reports. */
  progress(key: string, startRevision: number, least = 0): Promise<number> {
    const { queue } = this.#host.parts;
    return new Promise((resolve, reject) => {
      const send = (fields: Partial<wire.WatchRequest>): void =>
        queue.after(1, 'timer', () =>
          call.write(wire.WatchRequest.toBytes(wire.WatchRequest.create(fields))),
        );
      const call = this.#host.call('/etcdserverpb.Watch/Watch', undefined, {
        message: (bytes) => {
          const { created, events, header } = wire.WatchResponse.decode(bytes);
          if (created) send({ progressRequest: {} });
          else if (events.length === 0 && header!.revision >= least) resolve(header!.revision);
          return true;
        },
        end: (_code, text) => reject(new Error(text)),
        lost: () => reject(new Error('the connection was lost')),
      });
      send({ createRequest: wire.WatchCreateRequest.create({ key: encodeUtf8(key), startRevision }) });
      queue.after(TIMEOUT_MS, 'timer', () => reject(new Error('there was no progress')));
    });
  }

  deleteAll() {
    const fields = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
    return this.#call('KV/DeleteRange', wire.DeleteRangeRequest, wire.DeleteRangeResponse, fields);
  }

  async count(): Promise<number> {
    const fields = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0), countOnly: true };
    return (await this.#call('KV/Range', wire.RangeRequest, wire.RangeResponse, fields)).count;
  }

  async hash(): Promise<string> {
    const { header, hash } = await this.#call(
      'Maintenance/HashKV',
      wire.HashKVRequest,
      wire.HashKVResponse,
      {},
    );
    return `${hash} at ${header!.revision}`;
  }

  compact(revision: number) {
    return this.#call('KV/Compact', wire.CompactionRequest, wire.CompactionResponse, { revision });
  }

  alarm(action: 'GET' | 'ACTIVATE' | 'DEACTIVATE', memberId = 0n) {
    const fields = { action: wire.AlarmAction[action], memberId, alarm: wire.AlarmType.NOSPACE };
    return this.#call('Maintenance/Alarm', wire.AlarmRequest, wire.AlarmResponse, fields);
  }

  grant(id: bigint, ttl: number) {
    return this.#call('Lease/LeaseGrant', wire.LeaseGrantRequest, wire.LeaseGrantResponse, { id, ttl });
  }

  revoke(id: bigint) {
    return this.#call('Lease/LeaseRevoke', wire.LeaseRevokeRequest, wire.LeaseRevokeResponse, { id });
  }

  async timeToLive(id: bigint): Promise<number> {
    const { LeaseTimeToLiveRequest: request, LeaseTimeToLiveResponse: response } = wire;
    return (await this.#call('Lease/LeaseTimeToLive', request, response, { id })).ttl;
  }

  /** Renews a lease once, on a stream of its own. */
  async renew(id: bigint): Promise<number> {
    const { LeaseKeepAliveRequest: request, LeaseKeepAliveResponse: response } = wire;
    return (await this.#call('Lease/LeaseKeepAlive', request, response, { id })).ttl;
  }

  /** Renews the leases on one stream. Returns the TTLs of the responses so far, and a function that stops it. */
  keepAlive(ids: readonly bigint[], intervalMs: number) {
    const { LeaseKeepAliveRequest: request, LeaseKeepAliveResponse: response } = wire;
    const { queue } = this.#host.parts;
    const ttls: number[] = [];
    const call = this.#host.call('/etcdserverpb.Lease/LeaseKeepAlive', undefined, {
      message: (bytes) => ttls.push(response.decode(bytes).ttl) > 0,
      end: () => {},
      lost: () => {},
    });
    const renew = (): void => {
      if (call.finished) return;
      for (const id of ids) call.write(request.toBytes(request.create({ id })));
      queue.after(intervalMs, 'timer', renew);
    };
    queue.after(intervalMs, 'timer', renew);
    return { ttls, stop: () => call.cancel() };
  }

  /** Adds the user root, and enables authentication. */
  async enableAuth(): Promise<void> {
    await this.#call('Auth/UserAdd', wire.AuthUserAddRequest, wire.AuthUserAddResponse, ROOT);
    const { AuthUserGrantRoleRequest: request, AuthUserGrantRoleResponse: response } = wire;
    await this.#call('Auth/UserGrantRole', request, response, { user: 'root', role: 'root' });
    await this.#call('Auth/AuthEnable', wire.AuthEnableRequest, wire.AuthEnableResponse, {});
  }

  addRole(name: string) {
    return this.#call('Auth/RoleAdd', wire.AuthRoleAddRequest, wire.AuthRoleAddResponse, { name });
  }

  async logIn(): Promise<string> {
    return (await this.#call('Auth/Authenticate', wire.AuthenticateRequest, wire.AuthenticateResponse, ROOT))
      .token;
  }

  rangeWith(token: string) {
    return this.#call('KV/Range', wire.RangeRequest, wire.RangeResponse, { key: encodeUtf8('key') }, token);
  }

  async members() {
    return (await this.#call('Cluster/MemberList', wire.MemberListRequest, wire.MemberListResponse, {}))
      .members;
  }

  async add(url: string, isLearner = false, token?: string): Promise<bigint> {
    const fields = { peerUrls: [url], isLearner };
    return (
      await this.#call('Cluster/MemberAdd', wire.MemberAddRequest, wire.MemberAddResponse, fields, token)
    ).member!.id;
  }

  moveLeader(targetId: bigint) {
    return this.#call('Maintenance/MoveLeader', wire.MoveLeaderRequest, wire.MoveLeaderResponse, {
      targetId,
    });
  }

  promote(id: bigint) {
    return this.#call('Cluster/MemberPromote', wire.MemberPromoteRequest, wire.MemberPromoteResponse, { id });
  }

  update(id: bigint, peerUrls: string[]) {
    const { MemberUpdateRequest: request, MemberUpdateResponse: response } = wire;
    return this.#call('Cluster/MemberUpdate', request, response, { id, peerUrls });
  }

  remove(id: bigint) {
    return this.#call('Cluster/MemberRemove', wire.MemberRemoveRequest, wire.MemberRemoveResponse, { id });
  }
}
