/** The producers and consumers of one queue. Each item that is added must be delivered once. */
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { decodeUtf8 } from '../../../../src/base/stdx/index.ts';
import { type Client, EtcdError } from '../../../../src/programs/exports/client.ts';
import type { Truth } from '../../../../src/simulation/sim/check/truth.ts';
import { eventually, REPOSITORY_ROOT } from '../../../support/harness/index.ts';

const CONSUMERS_OF_A_CLIENT = 2;
const PRODUCER_PAUSE_MS = 200;

/** Builds the program that runs the recipes of Go's client, and returns its path. */
export function buildGoRecipes(folder: string): string {
  const program = join(folder, 'go-recipes');
  execFileSync('go', ['build', '-o', program], {
    cwd: join(REPOSITORY_ROOT, 'tests/features/client/go-recipes'),
  });
  return program;
}

export class Consumers {
  readonly #name: string;
  readonly #client: Client;
  readonly #producing = new AbortController();
  readonly #consuming = new AbortController();
  readonly #producers: Promise<unknown>;
  readonly #consumers: Promise<unknown>;
  readonly #added: string[] = [];
  readonly #ours: string[] = [];
  readonly #theirs: string[] = [];
  #sent = 0;

  /** `go`: the command line of a consumer that uses Go's client. */
  constructor(clients: readonly Client[], name: string, go: readonly string[] | undefined) {
    this.#name = name;
    this.#client = clients.at(-1)!;
    this.#producers = Promise.all(clients.map((client) => this.#produce(client)));
    this.#consumers = Promise.all([
      ...clients.flatMap((client) =>
        Array.from({ length: CONSUMERS_OF_A_CLIENT }, () => this.#consume(client)),
      ),
      go && this.#consumeWithGo(go),
    ]);
    for (const ended of [this.#producers, this.#consumers]) ended.catch(() => {});
  }

  async #produce(client: Client): Promise<void> {
    while (!this.#producing.signal.aborted) {
      const item = String(this.#sent++);
      await client
        .queue(this.#name)
        .enqueue(item)
        .then(() => this.#added.push(item), tolerate);
      await sleep(PRODUCER_PAUSE_MS);
    }
  }

  async #consume(client: Client): Promise<void> {
    const { signal } = this.#consuming;
    while (!signal.aborted) {
      await client
        .queue(this.#name)
        .dequeue({ signal })
        .then((item) => this.#ours.push(item), tolerate);
      await sleep(0);
    }
  }

  /** The program exits on any error, and is then started again. */
  async #consumeWithGo([program, ...endpoints]: readonly string[]): Promise<void> {
    const { signal } = this.#consuming;
    while (!signal.aborted) {
      const child = spawn(program!, endpoints, { stdio: ['pipe', 'pipe', 'ignore'] });
      const kill = () => child.kill('SIGKILL');
      const ask = () => child.stdin.write(`dequeue ${this.#name}\n`);
      signal.addEventListener('abort', kill);
      child.stdin.on('error', () => {});
      createInterface({ input: child.stdout }).on('line', (item) => {
        this.#theirs.push(item);
        // It never pauses after a lost race, and would otherwise take nearly all items.
        setTimeout(ask, PRODUCER_PAUSE_MS);
      });
      ask();
      await once(child, 'close');
      signal.removeEventListener('abort', kill);
    }
  }

  /** Stops the producers, and the consumers once the queue is empty. */
  async drain(): Promise<void> {
    this.#producing.abort();
    await this.#producers;
    await eventually(async () => assert.equal(await this.#client.queue(this.#name).size(), 0));
    this.close();
    await this.#consumers;
  }

  close(): void {
    this.#producing.abort();
    this.#consuming.abort();
  }

  /** Go's client writes no receipt, so it loses an item whose response is lost. The history tells its removals from ours. */
  check(truth: Truth): string {
    const items = new Map<string, string>();
    const [removedByUs, removedByGo]: [string[], string[]] = [[], []];
    for (const events of truth.events) {
      for (const { isDelete, kv } of events) {
        const key = decodeUtf8(kv.key);
        if (!key.startsWith(`${this.#name}/`)) continue;
        if (!isDelete) items.set(key, decodeUtf8(kv.value));
        else (events.length > 1 ? removedByUs : removedByGo).push(items.get(key)!);
      }
    }
    const stored = new Set(items.values());
    assert.equal(stored.size, items.size, 'an item was added twice');
    assert.deepEqual(
      this.#added.filter((item) => !stored.has(item)),
      [],
      'acknowledged items were not added',
    );
    assert.ok(this.#ours.length > 0, 'no item was delivered, so the run proves nothing');
    assert.deepEqual(this.#ours.toSorted(), removedByUs.toSorted(), 'items were lost or delivered twice');
    assert.deepEqual(
      this.#theirs,
      removedByGo.filter((item) => this.#theirs.includes(item)),
      'Go got an item of ours',
    );
    return `${items.size} items, of which Go's client took ${removedByGo.length}`;
  }
}

/** Faults last seconds, so the client must always learn the outcome of an operation. */
function tolerate(error: unknown): void {
  if (!(error instanceof EtcdError) || error.mayHaveBeenDone) throw error;
}
