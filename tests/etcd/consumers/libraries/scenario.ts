/**
 * One scenario for the client libraries of other languages. Each has a driver, which is started with a name, a TTL in
 * seconds and the members' URLs. It opens a session, prints `ready`, and prints `lost` when the session's lease is gone.
 *
 * | Command on standard input | Output |
 * | --- | --- |
 * | `lock` | `locked`, once it holds the lock |
 * | `unlock` | `unlocked` |
 * | `watch KEY` | `event VERSION` for each put since revision 1, or `compacted` |
 */
import assert from 'node:assert/strict';
import { eventually, sleep } from '../../../support/harness/index.ts';
import type { Background } from '../background.ts';
import type { Scenario } from '../consumer.ts';
import { killAsLeaders } from '../leaders.ts';
import type { Stage } from '../stage.ts';

export interface Library {
  readonly driver: readonly string[];
  /** It takes only one URL, so the first member is never killed. */
  readonly hasOneEndpoint?: boolean;
  /** Its watch drops the response that says that a revision is compacted. */
  readonly hidesCompaction?: boolean;
  /** The prefixes of the leased keys of a driver that holds the lock. The first is its session's. */
  leasedKeys(name: string): readonly string[];
}

const TTL_SECONDS = 15;
/** A new leader extends each lease by an election time-out, and looks for expired ones twice a second. */
const EXPIRY_MARGIN_SECONDS = 3;
const WATCHED = '/watched';
const BURST_PUTS = 20;
const WRITE_PAUSE_MS = 100;
const LARGE_VALUE = 'x'.repeat(100_000);

const said = (line: string): RegExp => new RegExp(`^${line}$`, 'm');

async function start(stage: Stage, { driver }: Library, name: string): Promise<Background> {
  const started = stage.spawn(name, [...driver, name, String(TTL_SECONDS), ...stage.urls]);
  await started.waitFor(said('ready'));
  return started;
}

async function ask(driver: Background, command: string, reply: string): Promise<void> {
  const offset = driver.output.length;
  driver.send(command);
  await driver.waitFor(said(reply), offset);
}

/** Writes a burst and a large value, which test how responses are framed. Then the watcher must have seen each put once. */
async function checkWatch({ client }: Stage, watcher: Background): Promise<void> {
  const values = [...Array<string>(BURST_PUTS).fill(''), LARGE_VALUE];
  await Promise.all(values.map((value) => eventually(() => client.put(WATCHED, value))));
  const { kvs } = await client.rpc.kv.range({ key: Buffer.from(WATCHED), keysOnly: true });
  const last = Number(kvs[0]!.version);
  await watcher.waitFor(said(`event ${last}`));
  const seen = [...watcher.output.matchAll(/^event (\d+)\n/gm)].map(([, version]) => Number(version));
  assert.deepEqual(
    seen,
    seen.map((_, i) => i + 1),
    'the watch has a gap or a repetition',
  );
}

async function besideWrites({ client }: Stage, action: () => Promise<void>): Promise<void> {
  let isWriting = true;
  const writing = (async () => {
    // The key's version counts the puts, so it does not matter whether a failed one was done.
    for (; isWriting; await sleep(WRITE_PAUSE_MS)) await client.put(WATCHED, '').catch(() => {});
  })();
  try {
    await action();
  } finally {
    isWriting = false;
    await writing;
  }
}

async function play(stage: Stage, library: Library): Promise<void> {
  const [a, b] = await Promise.all([start(stage, library, 'a'), start(stage, library, 'b')]);
  a.send(`watch ${WATCHED}`);
  await ask(a, 'lock', 'locked');
  b.send('lock');
  await checkWatch(stage, a);

  const victims = stage.cluster.members.slice(library.hasOneEndpoint ? 1 : 0);
  await besideWrites(stage, () => killAsLeaders(stage, victims, () => checkWatch(stage, a)));
  // Only a lease that is still renewed outlasts this.
  await sleep((TTL_SECONDS + EXPIRY_MARGIN_SECONDS) * 1000);
  for (const { name, output } of [a, b]) {
    assert.doesNotMatch(output, said('(lost|given up)'), `${name} has lost its session`);
    assert.notEqual(await stage.client.get(library.leasedKeys(name)[0]!), undefined);
  }

  await checkWatch(stage, a);
  await stage.compact();
  await checkWatch(stage, a);
  assert.doesNotMatch(b.output, said('locked'), 'both hold the lock');
  await ask(a, 'unlock', 'unlocked');
  await b.waitFor(said('locked'));
  if (!library.hidesCompaction) {
    // A member that has not applied the compaction yet would still serve the history.
    await stage.cluster.agree();
    await ask(b, `watch ${WATCHED}`, 'compacted');
  }

  const offset = a.output.length;
  a.send('lock');
  await checkWatch(stage, a);
  assert.doesNotMatch(a.output.slice(offset), said('locked'), 'both hold the lock');
  for (const prefix of library.leasedKeys('b')) await stage.revokeLeases(prefix);
  await b.waitFor(said('lost'));
  await a.waitFor(said('locked'), offset);
  assert.doesNotMatch(a.output, said('(lost|given up)'), 'a has lost its session');
}

export function scenarioFor(library: Library): Scenario {
  return {
    title: 'locks exclude, a watch has no gap, sessions survive killed leaders, and a lost lease is reported',
    play: (stage) => play(stage, library),
  };
}
