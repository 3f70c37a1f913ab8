/** Requests of all kinds, drawn by chance: what a log may hold. Refusals are part of it. */

import type { Prng } from '../../../src/base/stdx/index.ts';
import { type Client, connect, EtcdError } from '../../../src/programs/exports/client.ts';
import type { TxnRequest } from '../../../src/rpc/wire/index.ts';

export const ROOT = { name: 'root', password: 'secret' };
export const WRITER = { name: 'writer', password: 'pw' };

const key = (prng: Prng, folder = prng.chance(0.5) ? 'a' : 'b'): Uint8Array =>
  Buffer.from(`${folder}/${prng.below(60)}`);
const value = (prng: Prng): Uint8Array => prng.bytes(prng.below(prng.chance(0.02) ? 9000 : 60));

type Operation = TxnRequest['success'][number];

export class Load {
  readonly #prng: Prng;
  #leases: bigint[] = [];
  #revision = 1;

  constructor(prng: Prng) {
    this.#prng = prng;
  }

  /** Runs so many requests, some at a time; ends early, and quietly, when the member does. */
  async run(client: Client, count: number, concurrency = 8): Promise<void> {
    let left = count;
    const worker = async (): Promise<void> => {
      while (left-- > 0) {
        try {
          await this.#one(client);
        } catch (error) {
          if (!(error instanceof EtcdError)) throw error;
          if (['UNREACHABLE', 'CONNECTION_LOST', 'STOPPED', 'CANCELLED'].includes(error.reason)) return;
        }
      }
    };
    await Promise.all(Array.from({ length: concurrency }, worker));
  }

  async #one(client: Client): Promise<void> {
    const prng = this.#prng;
    const { kv, lease } = client.rpc;
    const dice = prng.below(100);
    if (dice < 55) {
      this.#note(await kv.put(this.#put()));
    } else if (dice < 70) {
      const [from, to] = [key(prng), key(prng)];
      const rangeEnd = prng.chance(0.2) ? to : new Uint8Array(0);
      this.#note(await kv.deleteRange({ key: from, rangeEnd, prevKv: prng.chance(0.3) }));
    } else if (dice < 88) {
      this.#note(await kv.txn(this.#txn(0)));
    } else if (dice < 93) {
      const { id } = await lease.grant({ ttl: prng.between(1, 3) * 4000 });
      this.#leases.push(id);
    } else if (dice < 96 && this.#leases.length > 0) {
      await lease.revoke({ id: this.#leases.splice(prng.below(this.#leases.length), 1)[0]! });
    } else if (dice < 98) {
      await kv.compact({ revision: Math.max(1, this.#revision - prng.between(50, 200)) });
    }
  }

  #note(response: { readonly header: { readonly revision: number } | undefined }): void {
    this.#revision = response.header?.revision ?? this.#revision;
  }

  #put(): { key: Uint8Array; value: Uint8Array; lease: bigint; prevKv: boolean; ignoreLease: boolean } {
    const prng = this.#prng;
    const ignoreLease = prng.chance(0.1);
    const lease = !ignoreLease && this.#leases.length > 0 && prng.chance(0.3);
    return {
      key: key(prng),
      value: value(prng),
      lease: lease ? this.#leases[prng.below(this.#leases.length)]! : 0n,
      prevKv: prng.chance(0.2),
      ignoreLease,
    };
  }

  #txn(depth: number): TxnRequest {
    const prng = this.#prng;
    const compare = Array.from({ length: prng.below(3) }, () => ({
      key: key(prng),
      target: 2,
      result: prng.below(4),
      modRevision: prng.below(this.#revision + 1),
    }));
    const branch = (): Operation[] =>
      Array.from({ length: prng.below(4) }, (): Operation => {
        const dice = prng.below(10);
        if (dice < 5) return { requestPut: this.#put() } as Operation;
        if (dice < 7) return { requestDeleteRange: { key: key(prng) } } as Operation;
        if (dice < 8 && depth === 0) return { requestTxn: this.#txn(1) } as Operation;
        // Every user may read these keys. etcd denies a transaction with a forbidden range, but carries it out when it replays its log.
        return { requestRange: { key: key(prng, 'a') } } as Operation;
      });
    return { compare, success: branch(), failure: branch() } as unknown as TxnRequest;
  }
}

/** Users and roles, one of which may write a part of the keys; then logins are demanded. */
export async function enableAuth(endpoint: string): Promise<void> {
  await using client = connect({ endpoints: [endpoint] });
  const { auth } = client.rpc;
  await auth.userAdd(ROOT);
  await auth.userGrantRole({ user: 'root', role: 'root' });
  await auth.userAdd(WRITER);
  await auth.userAdd({ name: 'guest', options: { noPassword: true } });
  await auth.roleAdd({ name: 'a' });
  const perm = { permType: 2, key: Buffer.from('a/'), rangeEnd: Buffer.from('a0') };
  await auth.roleGrantPermission({ name: 'a', perm });
  await auth.userGrantRole({ user: 'writer', role: 'a' });
  await auth.authEnable();
}
