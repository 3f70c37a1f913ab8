/** A client of the JSON gateway that records its changes in a history, and reads the whole state back. */
import { once } from 'node:events';
import { Agent, type IncomingMessage, request } from 'node:http';
import { crc32 } from 'node:zlib';
import { sleep, WAIT_TIMEOUT_MS } from '../../support/harness/wait.ts';
import { History, type State } from './history.ts';

/** No lease expires during a run. */
const TTL_SECONDS = 86_400;
const PASSWORD = 'secret';
const ALL_KEYS = { key: 'AA==', range_end: 'AA==' };

interface Response {
  readonly header: { readonly revision: string; readonly member_id: string };
  readonly leader?: string;
  readonly kvs?: { key: string; value: string; mod_revision: string; lease?: string }[];
  readonly leases?: { ID: string }[];
  readonly grantedTTL?: string;
  readonly keys?: string[];
  readonly users?: string[];
  readonly roles?: string[];
  readonly token?: string;
}

const keyText = (revision: number | string, value: string, lease: number | string): string =>
  `revision ${revision}, checksum ${crc32(value)}, lease ${lease}`;

export class Client {
  history = new History();
  #url = '';
  #token: string | undefined;
  #agent = new Agent();

  connect(url: string): void {
    this.#agent.destroy();
    this.#agent = new Agent({ keepAlive: true });
    this.#url = url;
    this.#token = undefined;
  }

  /** Logs in when it must, and retries what times out on a busy machine. Each change below is safe to send twice. */
  async call(path: string, body: object = {}): Promise<Response> {
    const signal = AbortSignal.timeout(2 * WAIT_TIMEOUT_MS);
    for (let isRetry = false; ;) {
      const headers = this.#token === undefined ? {} : { authorization: this.#token };
      const sent = request(`${this.#url}/v3/${path}`, {
        method: 'POST',
        agent: this.#agent,
        headers,
        signal,
      });
      sent.on('error', () => {}).end(JSON.stringify(body));
      const [response] = (await once(sent, 'response')) as [IncomingMessage];
      const text = Buffer.concat(await response.toArray()).toString();
      if (response.statusCode === 200 || (isRetry && /already exists|not found|compacted/.test(text)))
        return JSON.parse(text);
      if (text.includes('user name is empty')) {
        this.#token = (await this.call('auth/authenticate', { name: 'root', password: PASSWORD })).token;
      } else if (/timed out|leader|too many requests|deadline/.test(text)) {
        isRetry = true;
        await sleep(100);
      } else throw new Error(`${path}: ${text}`);
    }
  }

  async #change(path: string, body: object, change: (state: State) => void): Promise<void> {
    const state = this.history.propose(change);
    await this.call(path, body);
    this.history.acknowledge(state);
  }

  put(keys: readonly string[], bytes: number, { lease = 0, text = '.' } = {}): Promise<void> {
    const revision = this.history.latest.revision + 1;
    const value = Buffer.alloc(bytes, `${revision}${text}`).toString('base64');
    const compare = [{ key: btoa(keys[0]!), target: 'MOD', result: 'LESS', mod_revision: revision }];
    const success = keys.map((key) => ({ request_put: { key: btoa(key), value, lease } }));
    return this.#change('kv/txn', { compare, success }, (state) => {
      state.revision = revision;
      for (const key of keys) state.items.set(`key ${key}`, keyText(revision, value, lease));
    });
  }

  delete(prefix: string): Promise<void> {
    return this.#change('kv/deleterange', { key: btoa(prefix), range_end: btoa(`${prefix}~`) }, (state) =>
      deleteKeys(state, (name) => name.startsWith(`key ${prefix}`)),
    );
  }

  grant(lease: number): Promise<void> {
    return this.#change('lease/grant', { ID: lease, TTL: TTL_SECONDS }, ({ items }) =>
      items.set(`lease ${lease}`, `ttl ${TTL_SECONDS}`),
    );
  }

  revoke(lease: number): Promise<void> {
    return this.#change('lease/revoke', { ID: lease }, (state) => {
      state.items.delete(`lease ${lease}`);
      deleteKeys(state, (_, text) => text.endsWith(`lease ${lease}`));
    });
  }

  /** Adds a user with a role of the same name. */
  async addUser(name: string): Promise<void> {
    await this.#change('auth/role/add', { name }, ({ items }) => items.set(`role ${name}`, 'present'));
    await this.#change('auth/user/add', { name, password: PASSWORD }, ({ items }) =>
      items.set(`user ${name}`, 'roles '),
    );
    await this.#change('auth/user/grant', { user: name, role: name }, ({ items }) =>
      items.set(`user ${name}`, `roles ${name}`),
    );
  }

  deleteUser(name: string): Promise<void> {
    return this.#change('auth/user/delete', { name }, ({ items }) => items.delete(`user ${name}`));
  }

  enableAuth(): Promise<void> {
    return this.#change('auth/enable', {}, ({ items }) => items.set('authentication', 'on'));
  }

  async read(): Promise<State> {
    const { header, kvs = [] } = await this.call('kv/range', ALL_KEYS);
    const items = new Map(
      kvs.map((kv) => [`key ${atob(kv.key)}`, keyText(kv.mod_revision, kv.value, kv.lease ?? 0)]),
    );
    for (const { ID } of (await this.call('lease/leases')).leases ?? []) {
      const { grantedTTL, keys = [] } = await this.call('lease/timetolive', { ID, keys: true });
      const owned = kvs.filter(({ lease }) => lease === ID).map(({ key }) => key);
      if (keys.sort().join() !== owned.sort().join())
        throw new Error(`wrong data: lease ${ID} has the keys ${keys.map(atob)}`);
      items.set(`lease ${ID}`, `ttl ${grantedTTL}`);
    }
    for (const name of (await this.call('auth/user/list')).users ?? [])
      items.set(`user ${name}`, `roles ${(await this.call('auth/user/get', { name })).roles ?? ''}`);
    for (const name of (await this.call('auth/role/list')).roles ?? []) items.set(`role ${name}`, 'present');
    if (this.#token !== undefined) items.set('authentication', 'on');
    // This verifies the checksums of the old revisions.
    await this.call('maintenance/hashkv').catch((error: Error) => {
      if (!error.message.includes('compacted')) throw error;
    });
    return { revision: Number(header.revision), items };
  }
}

function deleteKeys(state: State, matches: (name: string, text: string) => boolean): void {
  const { size } = state.items;
  for (const [name, text] of state.items) if (matches(name, text)) state.items.delete(name);
  if (state.items.size < size) state.revision++;
}
