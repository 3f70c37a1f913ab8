/**
 * Three members, each behind a cable of its own, and what happens when cables break: both ways, one way, and between two
 * members that a third one still reaches. A member without a majority answers no linearizable read and does no write,
 * with the errors of etcd; it still answers from its own state. After the cables are whole again, everything works at
 * every member within three seconds, and nothing that was acknowledged is missing anywhere.
 *
 *   npm run test:long -- netns [--program quoin|etcd] [--quoin-members 1|2] [--leader quoin|etcd] [--only WORDS]
 *
 * `--quoin-members`: the number of Quoin members in an etcd cluster. `--leader`: the kind that leads before each cut.
 *
 * Not a part of `npm test`: it takes a minute, and needs root.
 */
import assert from 'node:assert/strict';
import { after, afterEach, before, describe, test } from 'node:test';
import { parseArgs } from 'node:util';
import { HEALTHY_AFTER_MS } from '../../../src/store/membership/index.ts';
import {
  eventually,
  type Program,
  programUnderTest,
  skipUnless,
  skipWithoutServer,
  sleep,
  WAIT_TIMEOUT_MS,
} from '../../support/harness/index.ts';
import { NetnsMember, type Refusal } from './member.ts';
import { Network, whyNoNetwork } from './network.ts';

const { values } = parseArgs({
  options: {
    program: { type: 'string' },
    'quoin-members': { type: 'string' },
    guests: { type: 'string', default: '0' },
    leader: { type: 'string' },
    only: { type: 'string', default: '' },
    timed: { type: 'boolean', default: false },
  },
  allowPositionals: true,
});
const quoinMembers = Number(values['quoin-members'] ?? values.guests);
const program = (quoinMembers > 0 ? 'etcd' : (values.program ?? programUnderTest())) as Program;
const obstacle = whyNoNetwork();
const skip = skipUnless(obstacle === undefined, obstacle ?? '') || skipWithoutServer(program);

/** etcd 3.5 takes up to 5.5 s: TCP's own retransmissions have become rare, and it dials anew only then. */
const RECOVERY_MS_MAX = !values.timed ? WAIT_TIMEOUT_MS : program === 'etcd' ? 8000 : 3000;
/** Pre-vote and election take one to two time-outs of a second each, a few when votes are split. */
const ELECTION_MS_MAX = values.timed ? 10_000 : WAIT_TIMEOUT_MS;
/** Members that keep their leader go on at once. */
const UNDISTURBED_MS_MAX = values.timed ? 1000 : WAIT_TIMEOUT_MS;
/** etcd gives up after 5 s and two election time-outs. */
const MINORITY_CALL_MS = 12_000;
/** A leader without followers steps down after an election time-out, and a follower without a leader asks for votes. */
const NOTICE_MS = 2500;
/** TCP sends again after 12.6 s and then after 25.4 s: only who dials anew recovers in time from this. */
const BLACK_HOLE_MS = 14_000;
/** Calls that waited for a leader that was lost, and those that waited for any leader at all. */
const GAVE_UP =
  /^14 etcdserver: request timed out(?:, possibly due to (?:previous leader failure|connection lost))?$|^4 context deadline exceeded$/;
const NO_LEADER = /^14 etcdserver: no leader$/;

let network: Network;
let members: NetnsMember[];
/** Every put that was acknowledged. */
const acknowledged = new Map<string, string>();
let puts = 0;
let selected = 0;

/** Those of another kind than the first one left out come first. */
function otherThan(...left: readonly NetnsMember[]): NetnsMember[] {
  const likeness = (member: NetnsMember): number => Number(member.program === left[0]!.program);
  return members.filter((member) => !left.includes(member)).sort((a, b) => likeness(a) - likeness(b));
}

function leader(among: readonly NetnsMember[] = members): Promise<NetnsMember> {
  const find = async (): Promise<NetnsMember> => {
    const all = await Promise.all(among.map((member) => member.status()));
    const term = Math.max(...all.map((status) => status.term));
    const found = all.findIndex((status) => status.id === status.leader && status.term === term);
    const isAgreed = found >= 0 && all.every((status) => status.leader === all[found]!.id);
    assert.ok(isAgreed, `no leader among ${among.map(({ name }) => name).join()} in time`);
    return among[found]!;
  };
  return eventually(find, { timeoutMs: ELECTION_MS_MAX, pollMs: 20 });
}

/** A new key; it is remembered if the put succeeds. */
async function put(member: NetnsMember, timeoutMs?: number): Promise<Refusal | undefined> {
  const [key, value] = [`key ${++puts}`, `value ${puts}`];
  const refusal = await member.put(key, value, timeoutMs === undefined ? {} : { timeoutMs });
  if (refusal === undefined) acknowledged.set(key, value);
  return refusal;
}

/** Tries until a put succeeds, and returns how long that took. */
async function untilWritten(member: NetnsMember, timeoutMs: number): Promise<number> {
  const began = performance.now();
  await eventually(async () => assert.equal((await put(member, 500))?.message, undefined), {
    timeoutMs,
    pollMs: 10,
  });
  return performance.now() - began;
}

/** A member that has just got its leader back may lose it once more before the vote is settled. */
async function untilRead(member: NetnsMember): Promise<void> {
  await eventually(async () => assert.equal((await member.read('any'))?.message, undefined), ELECTION_MS_MAX);
}

interface Diagnostics {
  diagnostic(text: string): void;
}

/**
 * Checks the responses of a member without a majority. One that still receives packets (`hearsOthers`) can learn of the new
 * leader at any moment, and then accepts calls that require a leader, which time out.
 */
async function assertMinority(context: Diagnostics, member: NetnsMember, hearsOthers = false): Promise<void> {
  await eventually(async () => assert.equal((await member.status()).leader, 0n), ELECTION_MS_MAX);
  const [someKey, someValue] = [...acknowledged][0]!;
  const options = { timeoutMs: MINORITY_CALL_MS };
  const leaderWanted = { timeoutMs: MINORITY_CALL_MS, metadata: { hasleader: 'true' } };
  const [write, read, strictWrite, strictRead] = await Promise.all([
    put(member, MINORITY_CALL_MS),
    member.read(someKey, options),
    member.put('never', 'with a leader only', leaderWanted),
    member.read(someKey, leaderWanted),
  ]);
  for (const [what, refusal] of Object.entries({ write, read })) {
    assert.ok(refusal !== undefined, `a ${what} at ${member.name} succeeded without a majority`);
    assert.match(`${refusal.code} ${refusal.message}`, GAVE_UP, `${what} at ${member.name}`);
  }
  for (const [what, refusal] of Object.entries({ strictWrite, strictRead })) {
    assert.ok(refusal !== undefined, `a ${what} at ${member.name} succeeded without a leader`);
    const error = `${refusal.code} ${refusal.message}`;
    if (!hearsOthers || !GAVE_UP.test(error)) assert.match(error, NO_LEADER, `${what} at ${member.name}`);
  }
  assert.equal(await member.own(someKey), someValue, 'a serializable read goes on');
  context.diagnostic(
    `${member.name}: write ${write!.code} ${write!.message} after ${write!.tookMs.toFixed(0)} ms, ` +
      `read ${read!.code} ${read!.message} after ${read!.tookMs.toFixed(0)} ms`,
  );
}

/** The far member serves through the bridge, which therefore cannot be removed. The values fill the relay's sockets. */
async function assertDetour(first: NetnsMember, far: NetnsMember, bridge: NetnsMember): Promise<void> {
  const large = Array.from({ length: 30 }, () => far.put('large', 'x'.repeat(1e6)));
  for (const refusal of await Promise.all([...large, put(far), far.read('any')]))
    assert.equal(refusal?.message, undefined);
  const { id } = await far.client.lease.grant({ ttl: 60 });
  assert.equal((await far.client.lease.timeToLive({ id })).grantedTtl, 60);
  assert.equal(await far.metric('quoin_network_peer_detour'), 1);
  const probed = [first, far].map(({ endpoint }) => fetch(`http://${endpoint}/readyz?direct`));
  assert.deepEqual(
    (await Promise.all(probed)).map(({ status }) => status),
    [200, 503],
  );
  // Until then, the young connections alone would prevent the removal.
  await sleep(HEALTHY_AFTER_MS);
  const relay = await bridge.status();
  for (const member of [first, far, bridge])
    await assert.rejects(member.client.cluster.memberRemove({ id: relay.id }), /unhealthy cluster/);
}

/** The cables are whole again: everything works at every member soon. */
async function healAndCheck(context: Diagnostics): Promise<void> {
  network.heal();
  const took = await Promise.all(members.map((member) => untilWritten(member, WAIT_TIMEOUT_MS)));
  context.diagnostic(
    `written at every member ${took.map((ms) => ms.toFixed(0)).join(', ')} ms after healing`,
  );
  assert.ok(Math.max(...took) <= RECOVERY_MS_MAX, `recovery took ${Math.max(...took).toFixed(0)} ms`);
  for (const member of members) await untilRead(member);
  for (const [key, value] of acknowledged) {
    for (const member of members) assert.equal(await member.own(key), value, `${key} at ${member.name}`);
  }
  const { header } = await members[0]!.client.kv.range({ key: 'any' });
  for (const member of members) await untilRead(member);
  const request = { revision: header!.revision };
  const hashes = await Promise.all(members.map((member) => member.client.maintenance.hashKV(request)));
  assert.equal(new Set(hashes.map(({ hash }) => hash)).size, 1, 'the members hold different things');
}

async function lead(kind: string): Promise<void> {
  const wished = members.find((member) => member.program === kind);
  assert.ok(wished !== undefined, `no member is of ${kind}`);
  await eventually(async () => {
    const from = await leader();
    if (from !== wished) await from.client.maintenance.moveLeader({ targetId: (await wished.status()).id });
    assert.equal((await leader()).name, wished.name);
  });
}

function cut(name: string, run: (context: Diagnostics) => Promise<void>): void {
  if (!name.includes(values.only)) return;
  selected++;
  test(name, async (context) => {
    if (values.leader !== undefined) await lead(values.leader);
    await run(context);
  });
}

/** Reads begin at once, while the old leader still takes itself for one, and go on while the others write. */
async function blackHole(context: Diagnostics): Promise<void> {
  const old = await leader();
  const others = otherThan(old);
  for (const other of others) network.cutBoth(old.index, other.index);
  const healMs = performance.now() + BLACK_HOLE_MS;
  const readInVain = async (): Promise<void> => {
    while (performance.now() < healMs) {
      const refusal = await old.read('any', { timeoutMs: 300 });
      assert.ok(refusal !== undefined, `${old.name} answers a read while it is cut off`);
      await sleep(10);
    }
  };
  await Promise.all([readInVain(), ...others.map((other) => untilWritten(other, ELECTION_MS_MAX))]);
  await healAndCheck(context);
}

describe(`partitions of three members of ${quoinMembers > 0 ? 'both kinds' : program}`, { skip }, () => {
  before(async () => {
    network = new Network(3);
    members = await (quoinMembers > 0
      ? NetnsMember.launchMixed(network, quoinMembers)
      : NetnsMember.launchAll(network, program));
    for (const member of members) assert.equal(await put(member), undefined);
  });
  // A test that failed half-way leaves whole cables to the next one.
  afterEach(() => network.heal());
  after(async () => {
    for (const member of members ?? []) await member.close();
    network?.close();
  });

  cut('the leader is cut off both ways: the others elect, it refuses', async (context) => {
    const old = await leader();
    const others = otherThan(old);
    for (const other of others) network.cutBoth(old.index, other.index);
    const tookMs = await untilWritten(others[0]!, ELECTION_MS_MAX);
    context.diagnostic(`the majority writes after ${tookMs.toFixed(0)} ms`);
    await Promise.all([untilWritten(others[1]!, ELECTION_MS_MAX), assertMinority(context, old)]);
    await healAndCheck(context);
  });

  cut('the leader is in a black hole for 14 s: no stale read, and all dial anew', blackHole);

  cut('a follower is cut off both ways: nobody else notices', async (context) => {
    const first = await leader();
    const { term } = await first.status();
    const [follower] = otherThan(first);
    for (const other of otherThan(follower!)) network.cutBoth(follower!.index, other.index);
    await sleep(NOTICE_MS);
    const writes = otherThan(follower!).map((other) => untilWritten(other, UNDISTURBED_MS_MAX));
    await Promise.all([assertMinority(context, follower!), ...writes]);
    await healAndCheck(context);
    assert.equal((await first.status()).term, term, 'a member that returns must not depose the leader');
  });

  cut('the leader is heard but hears nobody', async (context) => {
    const old = await leader();
    const others = otherThan(old);
    for (const other of others) network.cut(other.index, old.index);
    await untilWritten(others[0]!, ELECTION_MS_MAX);
    await Promise.all([untilWritten(others[1]!, ELECTION_MS_MAX), assertMinority(context, old)]);
    await healAndCheck(context);
  });

  cut('the leader hears but is not heard', async (context) => {
    const old = await leader();
    const others = otherThan(old);
    for (const other of others) network.cut(old.index, other.index);
    await untilWritten(others[0]!, ELECTION_MS_MAX);
    await Promise.all([untilWritten(others[1]!, ELECTION_MS_MAX), assertMinority(context, old, true)]);
    await healAndCheck(context);
  });

  cut('a follower hears but is not heard', async (context) => {
    const first = await leader();
    const [follower] = otherThan(first);
    for (const other of otherThan(follower!)) network.cut(follower!.index, other.index);
    await sleep(NOTICE_MS);
    for (const other of otherThan(follower!)) await untilWritten(other, UNDISTURBED_MS_MAX);
    const refusal = await put(follower!, MINORITY_CALL_MS);
    assert.ok(refusal !== undefined, 'a write that nobody hears succeeded');
    await healAndCheck(context);
  });

  cut('a bridge: leader and follower lose each other, the third reaches both', async (context) => {
    const first = await leader();
    const { term } = await first.status();
    const [far, bridge] = otherThan(first) as [NetnsMember, NetnsMember];
    network.cutBoth(first.index, far.index);
    await sleep(NOTICE_MS);
    for (const member of [first, bridge]) await untilWritten(member, UNDISTURBED_MS_MAX);
    assert.equal(
      (await bridge.status()).term,
      term,
      'who lost the leader must not depose it for those who have it',
    );
    await (program === 'quoin' ? assertDetour(first, far, bridge) : assertMinority(context, far));
    await healAndCheck(context);
  });

  cut('nobody reaches anybody: all refuse, and all recover', async (context) => {
    for (const a of members)
      for (const b of members) if (a.index < b.index) network.cutBoth(a.index, b.index);
    await Promise.all(members.map((member) => assertMinority(context, member)));
    await healAndCheck(context);
  });

  assert.ok(selected > 0, `no test's name contains "${values.only}"`);
});
