/** Writes, lists and watches one resource without pause, and checks that the three agree. */
import assert from 'node:assert/strict';
import { eventually, sleep } from '../../../support/harness/index.ts';
import { type ApiServer, type KubeList, type KubeObject, StatusError } from './api-server.ts';

export interface Resource {
  readonly path: string;
  /** How many names the writes go round. */
  readonly names: number;
  /** The fields beside `metadata`. */
  content(serial: number): object;
}

/** Maps names to revisions. */
type State = Map<string, number>;

interface Change {
  readonly name: string;
  readonly revision: number;
  readonly isDeleted: boolean;
}

const PAGE_LIMIT = 70;
const PAUSES_MS = { write: 30, list: 300, watch: 100 };

const revisionOf = ({ metadata }: KubeObject | KubeList): number => Number(metadata.resourceVersion);
const stateOf = ({ items }: KubeList): State =>
  new Map(items.map((item) => [item.metadata.name, revisionOf(item)]));

export class Churn {
  readonly #server: ApiServer;
  readonly #resource: Resource;
  readonly #onError: (error: Error) => void;
  readonly #stopping = new AbortController();
  #loops: Promise<void>[] = [];
  #serial = 0;
  readonly #written: Change[] = [];
  readonly #lists: { revision: number; state: State }[] = [];
  /** Each watch begins with a list, and lasts until the server says that its revision is too old. */
  readonly #watches: { from: number; to: number; state: State; changes: Change[] }[] = [];
  #mustList = true;

  constructor(server: ApiServer, resource: Resource, onError: (error: Error) => void) {
    this.#server = server;
    this.#resource = resource;
    this.#onError = onError;
  }

  /** How often the watch has had to begin anew. */
  get relists(): number {
    return this.#watches.length - 1;
  }

  /** The names that the watch has seen deleted. */
  get deleted(): string[] {
    return this.#watches.flatMap(({ changes }) => changes.filter((c) => c.isDeleted).map((c) => c.name));
  }

  async start(): Promise<void> {
    const { path, names } = this.#resource;
    for (let first = 0; first < names; first += 20) {
      const numbers = Array.from({ length: Math.min(20, names - first) }, (_, i) => first + i);
      await Promise.all(numbers.map((number) => this.#server.call('POST', path, this.#object(number))));
    }
    await this.#beginWatch();
    this.#loops = [
      this.#repeat(PAUSES_MS.write, () => this.#write()),
      this.#repeat(PAUSES_MS.list, () => this.#list()),
      this.#repeat(PAUSES_MS.watch, () => this.#watch()),
    ];
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await Promise.all(this.#loops);
  }

  /** Waits until writes and lists that begin after this call have succeeded, and the watch has reached them. */
  async progress(check: () => void): Promise<void> {
    const until = (what: string, condition: () => boolean) => {
      const checked = (): boolean => {
        check();
        return condition();
      };
      return eventually(checked, { pollMs: 50, details: () => `${this.#resource.path}: ${what}` });
    };
    const [writes, lists] = [this.#written.length + 20, this.#lists.length + 3];
    await until('no writes', () => this.#written.length >= writes);
    await until('no lists', () => this.#lists.length >= lists);
    const { revision } = this.#written.at(-1)!;
    await until('the watch lags', () => this.#watches.at(-1)!.to >= revision);
  }

  /** The watch must have each acknowledged write, and its events must lead to each list. */
  verify(): void {
    const { path } = this.#resource;
    for (const { from, to, state, changes } of this.#watches) {
      const revisions = changes.map(({ revision }) => revision);
      assert.deepEqual(
        revisions,
        revisions.toSorted((a, b) => a - b),
        `${path}: the order of the events`,
      );
      const seen = new Set(changes.map(({ name, revision }) => `${name} at ${revision}`));
      assert.equal(seen.size, changes.length, `${path}: an event came twice`);
      for (const { name, revision } of this.#written.filter((c) => from < c.revision && c.revision <= to))
        assert.ok(seen.has(`${name} at ${revision}`), `${path}: the watch lacks ${name} at ${revision}`);
      // A revoked lease deletes many keys at one revision, so the watch may have only a part of its last.
      for (const list of this.#lists.filter(({ revision }) => from <= revision && revision < to)) {
        const expected = new Map(state);
        for (const { name, revision, isDeleted } of changes.filter((c) => c.revision <= list.revision)) {
          if (isDeleted) expected.delete(name);
          else expected.set(name, revision);
        }
        assert.deepEqual(list.state, expected, `${path}: the list at ${list.revision}`);
      }
    }
  }

  async #repeat(pauseMs: number, step: () => Promise<void>): Promise<void> {
    const { signal } = this.#stopping;
    while (!signal.aborted) {
      await step().catch((error: Error) => signal.aborted || this.#onError(error));
      await sleep(pauseMs);
    }
  }

  #object(number: number, resourceVersion?: string) {
    const metadata = { name: `churn-${number}`, ...(resourceVersion && { resourceVersion }) };
    return { metadata, ...this.#resource.content(this.#serial) };
  }

  /** Reads an object, and then creates, deletes or replaces it, as a controller does. */
  async #write(): Promise<void> {
    const { path, names } = this.#resource;
    const number = ++this.#serial % names;
    const own = `${path}/churn-${number}`;
    const present = await this.#server.call('GET', own).catch((error: StatusError) => {
      if (error.code !== 404) throw error;
    });
    if (present && this.#serial % 7 === 0) return void (await this.#server.call('DELETE', own));
    const object = this.#object(number, present?.metadata.resourceVersion);
    const stored = await this.#server.call(present ? 'PUT' : 'POST', present ? own : path, object);
    this.#written.push({ name: object.metadata.name, revision: revisionOf(stored), isDeleted: false });
  }

  async #list(): Promise<void> {
    const acknowledged = this.#written.at(-1)?.revision ?? 0;
    const list = await this.#server.list(this.#resource.path, PAGE_LIMIT);
    const [revision, state] = [revisionOf(list), stateOf(list)];
    assert.ok(revision >= acknowledged, `a list has revision ${revision} after a write at ${acknowledged}`);
    assert.equal(state.size, list.items.length, 'a list has an item twice');
    this.#lists.push({ revision, state });
  }

  async #beginWatch(): Promise<void> {
    const list = await this.#server.list(this.#resource.path, 0);
    this.#watches.push({ from: revisionOf(list), to: revisionOf(list), state: stateOf(list), changes: [] });
    this.#mustList = false;
  }

  async #watch(): Promise<void> {
    if (this.#mustList) await this.#beginWatch();
    const watch = this.#watches.at(-1)!;
    const events = this.#server.watch(this.#resource.path, watch.to, this.#stopping.signal);
    try {
      for await (const { type, object } of events) {
        watch.to = revisionOf(object);
        watch.changes.push({ name: object.metadata.name, revision: watch.to, isDeleted: type === 'DELETED' });
      }
    } catch (error) {
      this.#mustList = error instanceof StatusError && error.code === 410;
      throw error;
    }
  }
}
