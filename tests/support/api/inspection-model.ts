/**
 * Compares the inspection service with a naive model, on random keys, permissions and page sizes. The model filters by
 * the permission check of a single key, so any trace of an unreadable key in a response is a difference.
 */
import assert from 'node:assert/strict';
import { Traffic } from '../../../src/api/fairness/traffic.js';
import { inspectionService } from '../../../src/api/inspection/inspection.js';
import { RevisionTimes } from '../../../src/api/inspection/revision-times.js';
import type { ApiContext } from '../../../src/api/v3/context.js';
import { INSPECTION_METHODS, type Method } from '../../../src/client/index.js';
import { UsageSum } from '../../../src/inspect/index.js';
import { ByteWriter, decodeLatin1, Prng, rangeOfSpan, spanOfPrefix } from '../../../src/stdx/index.js';
import type { MethodHandler } from '../../../src/transport/index.js';
import { KeyValue } from '../../../src/wire/index.js';
import { StateMachineFixture } from '../state-machine/state-machine-fixture.js';
import { FakeCall, FakeMember } from './service-fixture.js';

const bytes = (text: string): Uint8Array => Uint8Array.from(text, (character) => character.charCodeAt(0));
const NONE: Uint8Array = new Uint8Array();

interface Change {
  readonly key: string;
  readonly revision: number;
  /** Undefined for a deletion. */
  readonly kv: KeyValue | undefined;
}

class World {
  readonly prng: Prng;
  readonly machine = new StateMachineFixture().machine;
  readonly log: Change[] = [];
  readonly live = new Map<string, KeyValue>();
  readonly #methods: ReadonlyMap<string, MethodHandler>;
  readonly #deferred: (() => void)[] = [];

  constructor(seed: number) {
    this.prng = new Prng(seed);
    let now = 0;
    const defer = (work: () => void): number => this.#deferred.push(work);
    // Time jumps, so that pages end at arbitrary places.
    const clock = {
      now: () => (now += this.prng.below(40)),
      wallTime: () => 0,
      defer,
      setTimer: (_ms: number, work: () => void) => defer(work),
    };
    const member = Object.assign(new FakeMember(), { clock });
    const context = {
      member,
      machine: this.machine,
      scratch: new ByteWriter(),
      traffic: new Traffic(member as never),
    } as unknown as ApiContext;
    const parts = {
      watchable: undefined as never,
      times: new RevisionTimes(),
      members: async () => [],
      onError: assert.ifError,
    };
    this.#methods = new Map(inspectionService(context, parts));
  }

  text(lengthMax: number): string {
    return Array.from({ length: this.prng.below(lengthMax + 1) }, () => 'ab/\xff'[this.prng.below(4)]).join(
      '',
    );
  }

  write(): void {
    const { store } = this.machine;
    const revision = store.revision + 1;
    const keys = new Set(Array.from({ length: 1 + this.prng.below(4) }, () => this.text(6) || 'a'));
    store.begin();
    for (const key of keys) {
      const [k, value, old] = [bytes(key), bytes(this.text(8)), this.live.get(key)];
      if (old !== undefined && this.prng.chance(0.4)) {
        store.deleteRange(k, 0, k.length, NONE, 0, 0);
        this.live.delete(key);
      } else {
        store.put(k, 0, k.length, value, 0, value.length, 0n);
        const life = { createRevision: old?.createRevision ?? revision, version: (old?.version ?? 0) + 1 };
        this.live.set(key, KeyValue.create({ key: k, value, modRevision: revision, ...life }));
      }
      this.log.push({ key, revision, kv: this.live.get(key) });
    }
    store.end();
  }

  /** Gives the user `u` random permissions. */
  grant(): void {
    const { auth } = this.machine;
    for (const name of ['root', 'u']) auth.addUser(name, NONE, true);
    auth.grantRole('root', 'root');
    auth.enable();
    auth.deleteRole('r');
    auth.addRole('r');
    auth.grantRole('u', 'r');
    for (let count = this.prng.below(6); count > 0; count--) {
      const key = bytes(this.text(3));
      const rangeEnd = [NONE, bytes(this.text(3)), rangeOfSpan(spanOfPrefix(key)).rangeEnd][
        this.prng.below(3)
      ]!;
      auth.grantPermission('r', {
        access: (['read', 'write', 'readwrite'] as const)[this.prng.below(3)]!,
        key,
        rangeEnd,
      });
    }
  }

  mayRead(key: string): boolean {
    const { auth } = this.machine;
    return auth.check({ user: 'u', revision: auth.revision }, 'read', bytes(key), NONE) === undefined;
  }

  call<Q, A>({ path, request, answer }: Method<Q, A>, fields: Partial<Q>): A {
    const call = Object.assign(new FakeCall(), { certifiedName: 'u' });
    const message = request.toBytes(request.create({ ...fields, serializable: true }));
    this.#methods.get(path)!.handle(call, message, 0, message.length);
    while (this.#deferred.length > 0) this.#deferred.shift()!();
    return call.answer(answer);
  }

  /** Calls a method that continues at a key, and returns all its pages. */
  pages<Q, A extends { next: Uint8Array }>(method: Method<Q, A>, fields: Partial<Q>): A[] {
    const pages = [this.call(method, fields)];
    while (pages.at(-1)!.next.length > 0)
      pages.push(this.call(method, { ...fields, start: pages.at(-1)!.next }));
    return pages;
  }
}

function groupOf(key: string, prefix: string, separator: string): string | undefined {
  const at = separator === '' ? -1 : key.indexOf(separator, prefix.length);
  return at < 0 ? undefined : key.slice(0, at + separator.length);
}

function compareKeys(world: World, prefix: string): void {
  const { prng, live } = world;
  const separator = ['/', 'a/', ''][prng.below(3)]!;
  const visible = [...live.keys()].filter((key) => key.startsWith(prefix) && world.mayRead(key)).sort();
  const common = { prefix: bytes(prefix), separator: bytes(separator), limit: 1 + prng.below(30) };
  const expected = new Map<string, number>();
  for (const key of visible) {
    const name = groupOf(key, prefix, separator) ?? key;
    expected.set(name, (expected.get(name) ?? 0) + 1);
  }
  const listed = world.pages(INSPECTION_METHODS.children, common);
  const children = listed.flatMap((page) => page.children.map(({ key, keys }) => [decodeLatin1(key), keys]));
  assert.deepEqual([children, listed[0]!.total], [[...expected], visible.length]);

  const [pattern, inValues] = [world.text(3) || 'b', prng.chance(0.5)];
  const found = world.pages(INSPECTION_METHODS.search, { ...common, pattern: bytes(pattern), inValues });
  assert.deepEqual(
    found.flatMap(({ hits }) => hits.map(({ key }) => decodeLatin1(key))),
    visible.filter(
      (key) => key.includes(pattern) || (inValues && decodeLatin1(live.get(key)!.value).includes(pattern)),
    ),
  );
  assert.deepEqual(
    [found.reduce((sum, { scanned }) => sum + scanned, 0), found[0]!.total],
    [visible.length, visible.length],
  );

  const sum = new UsageSum(3);
  const measured = world.pages(INSPECTION_METHODS.usage, common);
  for (const page of measured) sum.add(page);
  const sizeOf = (kvs: (KeyValue | undefined)[]): number =>
    kvs.reduce((all, kv) => all + (kv ? KeyValue.toBytes(kv).length : 0), 0);
  const old = world.log.filter(
    ({ key, kv }) => key.startsWith(prefix) && world.mayRead(key) && kv !== live.get(key),
  );
  assert.deepEqual(
    [sum.whole.keys, sum.whole.bytes, sum.whole.historyBytes],
    [visible.length, sizeOf(visible.map((key) => live.get(key))), sizeOf(old.map(({ kv }) => kv))],
  );
  for (const { key, keys } of sum.prefixes) assert.equal(keys, expected.get(decodeLatin1(key)) ?? 0);
  for (const { key } of sum.largestKeys) assert.ok(visible.includes(decodeLatin1(key)));
  for (const { next } of [...found, ...measured])
    assert.ok(next.length === 0 || world.mayRead(decodeLatin1(next)));
}

function compareHistory(world: World, prefix: string): void {
  const { prng, log } = world;
  const isOneKey = prefix !== '' && prng.chance(0.3);
  const range = isOneKey ? { key: bytes(prefix) } : rangeOfSpan(spanOfPrefix(bytes(prefix)));
  const after = prng.below(world.machine.store.revision);
  const limit = 1 + prng.below(20);
  const seen: string[] = [];
  for (let before = 0, isFirst = true; isFirst || before > 0; isFirst = false) {
    const page = world.call(INSPECTION_METHODS.history, { ...range, after, before, limit, valueBytes: 99 });
    for (const { revision, puts, deletes, changes } of page.revisions) {
      assert.equal(puts + deletes, changes.length);
      for (const { key, current, previous } of changes.toReversed()) {
        seen.push(`${revision} ${decodeLatin1(key)} ${current?.value} ${previous?.value}`);
      }
    }
    before = page.next;
  }
  const last = new Map<string, KeyValue | undefined>();
  const expected = log.flatMap(({ key, revision, kv }) => {
    const previous = last.get(key);
    last.set(key, kv);
    const isWanted =
      revision > after && (isOneKey ? key === prefix : key.startsWith(prefix)) && world.mayRead(key);
    return isWanted ? [`${revision} ${key} ${kv?.value} ${previous?.value}`] : [];
  });
  assert.deepEqual(seen, expected.reverse());
}

/** Runs `rounds` comparisons of each method. */
export function compareInspection(seed: number, rounds: number): void {
  const ROUNDS_PER_WORLD = 40;
  let world = new World(seed);
  for (let round = 0; round < rounds; round++) {
    if (round % ROUNDS_PER_WORLD === 0) world = new World(seed + round);
    for (let count = world.prng.below(40); count > 0; count--) world.write();
    if (round % ROUNDS_PER_WORLD >= 5) world.grant();
    const prefix = world.text(2);
    try {
      compareKeys(world, prefix);
      compareHistory(world, prefix);
    } catch (error) {
      throw new Error(`round ${round} from seed ${seed}`, { cause: error });
    }
  }
}
