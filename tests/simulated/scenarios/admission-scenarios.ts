/** The rules by which a restored member admits its peers, one by one. `admission.test.ts` removes each of them. */
import assert from 'node:assert/strict';
import { setImmediate } from 'node:timers/promises';
import { RESTORE_COMPARISONS_MAX, UNEVEN_COMPACTIONS_MAX } from '../../../src/member/lifecycle/limits.ts';
import type { LogOutline } from '../../../src/member/server/index.ts';
import type { Entry } from '../../../src/raft/index.ts';
import type { StateHash } from '../../../src/rpc/wire/index.ts';
import { ADDED, B, C, KEYS, OWN, type ScriptedPeer, ScriptedPeers } from './scripted-peers.ts';

export const SCENARIOS = new Map<string, () => Promise<void>>();

function scenario(title: string, script: (s: ScriptedPeers) => Promise<void>): void {
  SCENARIOS.set(title, async () => {
    const s = new ScriptedPeers();
    await s.open();
    await script(s);
  });
}

const OTHER_SNAPSHOT = /did not begin with the same snapshot/;
const OTHER_KEYS = { ...KEYS, hash: 8 };
const LATER_KEYS = { ...KEYS, revision: 11 };
const GROWN = [OWN, B, C, ADDED];
const incarnationOf = (id: string) => ({ id, splitOff: [] });
const logOf = (applied: number, index: number) => ({
  outline: { applied, terms: [{ index, term: 1 }] } as unknown as LogOutline,
});

/** A peer that was restored from the same snapshot. With a history, this member's ID has run in its data. */
function restored(s: ScriptedPeers, tokens = ['b'], history?: string): ScriptedPeer {
  const restore = { state: s.incarnation.restore!.state, tokens };
  if (history === undefined) return { report: { restore } };
  return { published: [OWN], report: { restore, history: incarnationOf(history) } };
}

const FIRST_MEETINGS: [string, ScriptedPeer, ReturnType<ScriptedPeers['stateOf']>][] = [
  ['the same keys', { keys: KEYS }, 'admitted'],
  ['other keys', { keys: OTHER_KEYS }, 'out'],
  ['no hash', {}, 'unconfirmed'],
  ['a later revision before any publication', { keys: LATER_KEYS }, 'out'],
  ['a later revision in a serving cluster', { keys: LATER_KEYS, published: [B] }, 'unconfirmed'],
  ['an earlier revision in a serving cluster', { keys: { ...KEYS, revision: 9 }, published: [B] }, 'out'],
  ['nothing applied yet', { keys: { ...KEYS, revision: 1 }, report: logOf(0, 0) }, 'unconfirmed'],
  ["a founder's log", { keys: LATER_KEYS, published: [B], report: logOf(20, 1) }, 'out'],
  ['no connection in a serving cluster', { isConnected: false, published: [B] }, 'unconfirmed'],
];
for (const [what, peer, state] of FIRST_MEETINGS) {
  scenario(`a peer with ${what} is ${state}`, async (s) => {
    await s.meet(B, peer);
    assert.equal(s.stateOf(B), state);
  });
}

scenario('a sole member vets nobody', async (s) => {
  s.view = { lists: [OWN] };
  await s.open();
  assert.equal(s.stateOf(ADDED), 'admitted');
});

scenario('a forced start ends the vetting', async (s) => {
  await s.incarnation.force({ index: 4, term: 1, data: Uint8Array.of(1) } as Entry, [], async () => {});
  await s.open();
  assert.equal(s.stateOf(B), 'admitted');
});

scenario('neither an admission nor a start goes ahead of the history file', async (s) => {
  s.disk.rename = () => new Promise(() => {});
  await Promise.race([s.meet(B, restored(s)), setImmediate()]);
  assert.equal(s.stateOf(B), 'out');
  assert.equal(await Promise.race([s.open(), setImmediate('waits')]), 'waits');
});

scenario('a restart keeps the recorded state, and vetting lasts until the publication', async (s) => {
  const peer = restored(s);
  s.hasHadLeader = true;
  s.store.revision++;
  await s.open();
  await s.meet(B, peer);
  assert.deepEqual([s.stateOf(B), s.stateOf(ADDED)], ['admitted', 'out']);
  s.view = { published: [OWN] };
  await s.open();
  assert.equal(s.stateOf(ADDED), 'admitted');
});

scenario('before the first election, a hash is requested only over a connection', async (s) => {
  await s.meet(B, { keys: OTHER_KEYS, isConnected: false });
  assert.equal(s.stateOf(B), 'out');
  await s.meet(B, { keys: OTHER_KEYS });
  assert.match(s.conflicts, OTHER_SNAPSHOT);
});

scenario('a peer that begins to serve between its member list and its hash is not refused', async (s) => {
  await s.meet(B, { keys: LATER_KEYS }, 1);
  await s.meet(B, { keys: LATER_KEYS, published: [B] });
  assert.deepEqual([s.stateOf(B), s.conflicts], ['unconfirmed', '']);
});

scenario('a peer with a newer snapshot stays out once it serves', async (s) => {
  await s.meet(B, { keys: LATER_KEYS });
  await s.meet(B, { keys: LATER_KEYS, published: [B] });
  assert.equal(s.stateOf(B), 'out');
});

scenario('a peer is hashed again after a silence, or as another process', async (s) => {
  await s.meet(B, { keys: OTHER_KEYS });
  s.peers.clear();
  await s.poll();
  await s.meet(B, { keys: KEYS });
  assert.equal(s.stateOf(B), 'admitted');
  await s.meet(B, { keys: OTHER_KEYS, report: { instance: 'second' } });
  assert.equal(s.stateOf(B), 'out');
});

scenario('only the vetted process is admitted, until the member serves', async (s) => {
  const admits = (instance: string): boolean => s.incarnation.peers.admitsInstance(B, instance);
  await s.meet(B, restored(s));
  assert.deepEqual([admits('first'), admits('second')], [true, false]);
  s.serve();
  assert.ok(admits('second'));
});

scenario('an added member is vetted only if a vetted peer lists it', async (s) => {
  s.peers.set(ADDED, { keys: KEYS });
  await s.meet(B, { keys: OTHER_KEYS, lists: GROWN }, 4);
  assert.equal(s.stateOf(ADDED), 'out');
  await s.meet(C, { keys: KEYS, lists: GROWN }, 4);
  assert.deepEqual([s.stateOf(ADDED), s.incarnation.peers.isUnlisted(ADDED)], ['admitted', false]);
});

scenario('before its first leader, a member refuses every history in which it has run', async (s) => {
  await s.meet(B, restored(s, ['b', 'own'], 'aa'));
  assert.deepEqual([s.stateOf(B), s.incarnation.differsFrom('aa')], ['out', true]);
});

scenario('after its first leader, a member needs a witness of the same history', async (s) => {
  await s.meet(C, restored(s, ['c']));
  s.hasHadLeader = true;
  await s.open();
  await s.meet(B, { keys: KEYS, published: [OWN] });
  assert.equal(s.stateOf(B), 'out');
  s.peers.set(B, restored(s, ['b'], 'aa'));
  await s.meet(C, restored(s, ['c'], 'bb'));
  assert.equal(s.stateOf(B), 'out');
  await s.meet(C, restored(s, ['c'], 'aa'));
  assert.deepEqual([s.stateOf(B), s.incarnation.differsFrom('aa')], ['admitted', false]);
});

scenario('known histories count for more than witnesses', async (s) => {
  s.hasHadLeader = true;
  s.incarnation.adopt(incarnationOf('aa'));
  await s.meet(B, restored(s, ['b'], 'aa'));
  await s.meet(C, restored(s, ['c', 'own'], 'bb'));
  assert.deepEqual([s.stateOf(B), s.stateOf(C)], ['admitted', 'out']);
});

scenario('only a comparison confirms a peer, whatever it shows in between', async (s) => {
  await s.meet(B, {});
  await s.meet(B, { published: [OWN] });
  assert.equal(s.stateOf(B), 'out');
  await s.meet(B, restored(s));
  assert.equal(s.stateOf(B), 'unconfirmed');
});

/** Admits B unconfirmed, and gives it these keys for the comparison. */
async function follow(s: ScriptedPeers, keys?: StateHash, leader = B): Promise<void> {
  await s.meet(B, {});
  s.peers.set(B, keys === undefined ? {} : { keys });
  s.leader = leader;
}

for (const leader of [B, OWN]) {
  scenario(
    `equal keys confirm the peers of a ${leader === B ? 'follower' : 'leader'} for good`,
    async (s) => {
      await follow(s, KEYS, leader);
      await s.poll();
      assert.equal(s.stateOf(B), 'admitted');
      s.leader = 0n;
      await s.meet(C, {});
      assert.equal(s.stateOf(C), 'admitted');
    },
  );
}

for (const [what, keys] of Object.entries({ 'other keys': OTHER_KEYS, 'a later revision': LATER_KEYS })) {
  scenario(`a member that has caught up stops if its leader has ${what}`, async (s) => {
    await follow(s, keys, C);
    await s.poll();
    [s.leader, s.catchesUp] = [B, false];
    await s.poll();
    assert.equal(s.failure, undefined);
    s.catchesUp = true;
    await s.poll();
    assert.match(`${s.failure}`, OTHER_SNAPSHOT);
  });
}

for (const wasContradicted of [false, true]) {
  scenario(
    `a leader without a hash is ${wasContradicted ? 'not trusted after a contradiction' : 'trusted in the end'}`,
    async (s) => {
      if (wasContradicted) s.incarnation.noteContradiction(undefined);
      await follow(s);
      await s.poll(RESTORE_COMPARISONS_MAX);
      assert.equal(s.stateOf(B), wasContradicted ? 'unconfirmed' : 'admitted');
    },
  );
}

scenario('only a lasting difference of compactions stops the member', async (s) => {
  await follow(s);
  for (const compactRevision of [4, 5])
    await s.meet(B, { keys: { ...KEYS, compactRevision } }, UNEVEN_COMPACTIONS_MAX - 1);
  assert.deepEqual([s.stateOf(B), s.failure], ['unconfirmed', undefined]);
  await s.poll();
  assert.match(`${s.failure}`, OTHER_SNAPSHOT);
});

scenario('a leader that keeps compacting is trusted in the end', async (s) => {
  await follow(s);
  for (let i = 0; i <= RESTORE_COMPARISONS_MAX; i++)
    await s.meet(B, { keys: { ...KEYS, compactRevision: i + 1 } }, 1);
  assert.equal(s.stateOf(B), 'admitted');
});

scenario('a refused peer stays out when the others are confirmed', async (s) => {
  await s.meet(C, {});
  await s.meet(C, { published: [OWN] });
  s.peers.delete(C);
  await follow(s, KEYS);
  await s.poll();
  assert.deepEqual([s.stateOf(B), s.stateOf(C)], ['admitted', 'out']);
});

scenario('a leader keeps comparing with the peer that it admitted first', async (s) => {
  await s.meet(C, {});
  await follow(s, OTHER_KEYS, OWN);
  await s.meet(C, { keys: KEYS }, 1);
  assert.deepEqual([s.stateOf(C), s.failure], ['admitted', undefined]);
});

const OLD: ScriptedPeer = { published: [OWN, B, C] };

/** What B, which was vetted, and C show once the member serves. */
const LATE_MEETINGS: [string, ScriptedPeer, ScriptedPeer, 'out' | 'admitted'][] = [
  ['has run only in its own data', {}, OLD, 'out'],
  ['has never run', {}, {}, 'admitted'],
  ['shows a history', {}, { ...OLD, report: { history: incarnationOf('aa') } }, 'admitted'],
  ['has no data', {}, { lists: [], report: { hasHistory: false } }, 'admitted'],
  ['shows nothing', {}, { lists: [] }, 'out'],
  ['has run according to an admitted peer', OLD, OLD, 'admitted'],
  ['has run according to another history', { ...OLD, report: { history: incarnationOf('bb') } }, OLD, 'out'],
  ['is missing from the empty list of a joiner', { lists: [] }, OLD, 'out'],
];
for (const [what, b, c, state] of LATE_MEETINGS) {
  scenario(`a late peer that ${what} is ${state}`, async (s) => {
    await s.meet(B, restored(s));
    s.incarnation.adopt(incarnationOf('aa'));
    s.serve();
    s.peers.set(B, b);
    await s.meet(C, c);
    assert.equal(s.stateOf(C), state);
  });
}

scenario('unlisted IDs are doubted until each restored member has published itself', async (s) => {
  await s.meet(B, restored(s));
  s.serve();
  await s.meet(B, { lists: GROWN });
  assert.deepEqual(
    [ADDED, 9n].map((id) => s.incarnation.peers.isUnlisted(id)),
    [false, true],
  );
  s.view = OLD;
  await s.poll();
  assert.deepEqual([s.stateOf(C), s.incarnation.peers.isUnlisted(9n)], ['admitted', false]);
});

scenario('after a restart, only the unpublished members of the restore are kept out', async (s) => {
  s.view = { lists: GROWN, published: [OWN, B] };
  await s.open();
  assert.deepEqual(
    [B, C, ADDED].map((id) => s.stateOf(id)),
    ['admitted', 'out', 'admitted'],
  );
  assert.ok(!s.incarnation.peers.isUnlisted(B));
  await s.poll();
  assert.deepEqual(s.incarnation.peers.suspects, [C]);
});
