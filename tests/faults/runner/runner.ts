/** The fault runner: one fault in each round under the load, and then the simulator's checker on the whole history. */
import assert from 'node:assert/strict';
import { HashKVRequest, HashKVResponse } from '../../../src/rpc/wire/index.ts';
import { comparable } from '../../../src/simulation/sim/check/comparable-response.ts';
import { Truth } from '../../../src/simulation/sim/check/truth.ts';
import { eventually, RawClient, sleep } from '../../support/harness/index.ts';
import type { Load, Member } from './load.ts';
import { checkHashes, checkHistory } from './verdict.ts';

/** Causes a fault and undoes it. May resolve with what it did, for the round's line. */
export type Fault = () => Promise<unknown>;

/** What a preset checks besides. Each function throws if it finds a problem. */
export interface Checks {
  afterRound?(): Promise<void>;
  /** The load has stopped, and the preset's own clients must stop too. */
  afterLoad?(): Promise<void>;
  /** The checker has accepted the history. May resolve with a line for the report. */
  afterVerdict?(truth: Truth): Promise<string | undefined>;
}

export interface Run extends Checks {
  readonly load: Load;
  readonly rounds: number;
  /** Each runs once in a random order, then once more in another order, and so on. */
  readonly faults: readonly (readonly [name: string, fault: Fault])[];
  /** The shortest and the longest time under load before a fault. The shortest also follows the last one. */
  readonly calmMs?: readonly [number, number];
  /** The preset's own clients write the keys with this prefix, so the load need not account for their changes. */
  readonly ownPrefix?: string;
  readonly log?: (line: string) => void;
}

export interface RunResult {
  /** Empty if the run has passed. */
  readonly problems: readonly string[];
  readonly report: readonly string[];
}

export async function runFaults(run: Run): Promise<RunResult> {
  const { load, rounds, calmMs } = run;
  const { prng, session } = load;
  const problems: string[] = [];
  let stage = 'the start';
  try {
    assert.ok(run.faults.length > 0, 'no fault has that name');
    await load.start();
    for (const [i, [name, fault]] of planOf(run).entries()) {
      stage = `round ${i + 1}, ${name}`;
      if (calmMs !== undefined) await sleep(prng.between(...calmMs));
      const details = await fault();
      await run.afterRound?.();
      run.log?.(`${stage}: ${details ?? 'done'}; revision ${session.seenRevision}`);
    }
    stage = 'the end';
    if (calmMs !== undefined) await sleep(calmMs[0]);
    await load.pause();
    await run.afterLoad?.();
    await checkMembers(load);
    await load.catchUp();
    assert.ok(load.puts.length > 0, 'no put was acknowledged, so the run proves nothing');
  } catch (error) {
    problems.push(`${stage}: ${(error as Error).stack}`);
    await load.pause();
    // Otherwise the checker would report the last writes as missing.
    await eventually(() => load.observer.reached >= session.seenRevision, 2000).catch(() => {});
  }
  await load.close();
  const history = {
    operations: session.operations,
    observer: load.observer.record,
    watches: load.watchers.map(({ record }) => record),
    rereads: session.watches,
    ownPrefix: run.ownPrefix,
  };
  problems.push(...checkHistory(history));
  const report = reportOf(load, rounds);
  try {
    const line = problems.length === 0 ? await run.afterVerdict?.(new Truth(history.observer)) : undefined;
    if (line !== undefined) report.push(line);
  } catch (error) {
    problems.push(`${(error as Error).stack}`);
  }
  return { problems, report };
}

function planOf({ load, rounds, faults }: Run): Run['faults'] {
  const plan: Run['faults'][number][] = [];
  while (plan.length < rounds) {
    const left = [...faults];
    while (left.length > 0) plan.push(left.splice(load.prng.below(left.length), 1)[0]!);
  }
  return plan.slice(0, rounds);
}

function reportOf({ session, errors, observer, watchers }: Load, rounds: number): string[] {
  const count = (kind: string): number =>
    session.operations.filter(({ outcome }) => outcome?.kind === kind).length;
  const streams = [observer, ...watchers].reduce((sum, watcher) => sum + watcher.streams, 0);
  const frequent = [...errors].sort((a, b) => b[1] - a[1]).slice(0, 5);
  return [
    `${rounds} rounds planned; ${count('answered')} responses, ${count('lost')} unknown outcomes, ${streams} watch streams; ` +
      `revision ${session.seenRevision}, compacted to ${session.compactedFloor}`,
    ...frequent.map(([error, times]) => `  ${times} x ${error}`),
  ];
}

/** Every member must serve a linearizable read of all keys, and all must have the same hash. */
export async function checkMembers(load: Load): Promise<void> {
  const members = load.options.members();
  await Promise.all(members.map((member) => checkServes(load, member)));
  if (members.length === 1) return;
  const revision = load.session.seenRevision;
  const hashes = await eventually(async () => {
    const all = await Promise.all(members.map((member) => hashOf(load, member, revision)));
    assert.equal(
      new Set(all.map(({ compactRevision }) => compactRevision)).size,
      1,
      'the compactions differ',
    );
    return all.map(({ hash }) => hash);
  });
  await checkHashes(members, hashes, load.session.compactedCeiling + 1, revision);
}

async function checkServes(load: Load, member: Member): Promise<void> {
  const seen = load.session.seenRevision;
  let revision = 0;
  const serves = async (): Promise<boolean> => {
    const outcome = await load.send(member.endpoint, load.generator.everything());
    if (outcome.kind === 'answered') revision = comparable('range', outcome.bytes).revision;
    return outcome.kind === 'answered';
  };
  const details = (): string => `${member.name} does not serve:\n${member.log.slice(-1500)}`;
  await eventually(serves, { pollMs: 20, details });
  assert.ok(
    revision >= seen,
    `acknowledged writes are lost: ${member.name} is back at revision ${revision} of ${seen}`,
  );
}

async function hashOf(load: Load, { name, endpoint }: Member, revision: number): Promise<HashKVResponse> {
  const client = new RawClient(endpoint);
  const request = HashKVRequest.toBytes(HashKVRequest.create({ revision }));
  const { body, message } = await load.call(client, '/etcdserverpb.Maintenance/HashKV', request);
  client.close();
  assert.ok(body !== undefined, `${name} has no hash at revision ${revision}: ${message}`);
  return HashKVResponse.decode(body);
}
