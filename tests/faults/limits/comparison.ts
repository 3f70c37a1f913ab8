/** Runs the trials on Quoin, and on etcd with a fifth less memory where that decides the verdict. */

import { Prng } from '../../../src/base/stdx/index.ts';
import { LEASE_METHODS } from '../../../src/clients/client/index.ts';
import { callPatiently, KeySet, LEASE_TTL_SECONDS, SMALL_KEY_BYTES, SMALL_VALUE_BYTES } from './key-set.ts';
import { LimitedCluster, MIB, type Outcome, type Setting } from './limited-cluster.ts';
import { type Content, KINDS, type Kind, LEASE_ID, type Trial } from './trials.ts';

const ETCD_MEMORY_SHARE = 0.8;
const ETCD_RUNS = 3;
/** What etcd needs when it is empty. */
const ETCD_BASE_MEBIBYTES = 25;
/** Loading small keys takes most of the time, so a cluster with more memory in all loads them only once. */
const QUICK_MEBIBYTES_MAX = 1024;
const LARGE_VALUE_SIZES = [3000, 10_000, 100_000, 1_000_000];

export interface ComparisonOptions {
  readonly seed: number;
  readonly kinds: RegExp;
  /** Multiplies the sizes that are drawn. */
  readonly scale: number;
  readonly etcdPath: string;
  readonly runsEtcdAlways: boolean;
  readonly runsAll: boolean;
}

export interface Result {
  readonly kind: string;
  readonly details: string;
  readonly quoin: Outcome;
  /** Empty if etcd was not needed. The runs end with the first that fails. */
  readonly etcd: readonly Outcome[];
  readonly hasFailed: boolean;
}

interface Planned extends Trial {
  readonly kind: Kind;
  readonly role: 'leader' | 'follower';
}

/** Trials that share a cluster and its keys. Only the last one changes them. */
interface Group {
  readonly valueBytes: number;
  readonly count: number;
  readonly leasedCount: number;
  readonly trials: readonly Planned[];
}

const etcdMebibytesOf = ({ mebibytes }: Setting): number => Math.round(mebibytes * ETCD_MEMORY_SHARE);

/** The plan does not depend on which kinds are selected, so that a trial can be replayed alone. */
function plan(setting: Setting, { seed, scale }: ComparisonOptions): Group[] {
  const prng = new Prng(seed * 10_000 + setting.mebibytes + setting.members);
  const valueBytesOf = (content: Content): number =>
    content === 'values' ? prng.pick(LARGE_VALUE_SIZES) : SMALL_VALUE_BYTES;
  const groups: Group[] = [];
  let kinds: Kind[] = [];
  for (const last of KINDS) {
    kinds.push(last);
    if (last.isReadOnly) continue;
    const valueBytes = valueBytesOf(last.content);
    const trials = kinds.map((kind): Planned => {
      const capacity = kind.sizePerMebibyte * (etcdMebibytesOf(setting) - ETCD_BASE_MEBIBYTES);
      const size = capacity * scale * (0.75 + 0.35 * prng.float());
      const trial = kind.draw(Math.ceil(kind.content === 'values' ? size / valueBytes : size), prng);
      return { ...trial, kind, role: prng.pick(['leader', 'follower'] as const) };
    });
    const count = Math.max(...trials.map((trial) => trial.count));
    groups.push({
      valueBytes,
      count,
      leasedCount: trials.find((trial) => trial.needsLease)?.count ?? 0,
      trials,
    });
    kinds = [];
  }
  return groups;
}

/** Loads a new cluster and runs the trials, until one loses a member. A failure of the load is that of the first trial. */
function play(setting: Setting, group: Group, trials: readonly Planned[]): Promise<Outcome[]> {
  return LimitedCluster.with(setting, async (cluster) => {
    const keys = new KeySet(SMALL_KEY_BYTES, group.valueBytes);
    const loading = await cluster.observe(async () => {
      const connection = await cluster.connectTo('leader');
      await callPatiently(connection, LEASE_METHODS.grant, { id: LEASE_ID, ttl: LEASE_TTL_SECONDS });
      await keys.load(connection, 0, group.leasedCount, LEASE_ID);
      await keys.load(connection, group.leasedCount, group.count);
      await cluster.caughtUp();
    });
    if (loading.problem !== undefined) return [{ ...loading, problem: `while loading: ${loading.problem}` }];
    const outcomes: Outcome[] = [];
    for (const { run, role } of trials) {
      const outcome = await cluster.observe(async () => {
        await run(await cluster.connectTo(role), keys);
        await cluster.caughtUp();
      });
      outcomes.push(outcome);
      if (outcome.hasLostMember) break;
    }
    return outcomes;
  });
}

async function playOnEtcd(setting: Setting, path: string, group: Group, trial: Planned): Promise<Outcome[]> {
  const etcd: Setting = {
    program: 'etcd',
    path,
    members: setting.members,
    mebibytes: etcdMebibytesOf(setting),
  };
  const outcomes: Outcome[] = [];
  while (outcomes.length < ETCD_RUNS && outcomes.at(-1)?.problem === undefined)
    outcomes.push(...(await play(etcd, group, [trial])));
  return outcomes;
}

function describe(
  { kind, count, details, role }: Planned,
  { valueBytes }: Group,
  { members }: Setting,
): string {
  const sizes = {
    nothing: [],
    keys: [`${count} keys`],
    values: [`${Math.round((count * valueBytes) / MIB)} MiB in values of ${valueBytes} bytes`],
  };
  return [...sizes[kind.content], details, ...(members > 1 ? [`at the ${role}`] : [])].join(', ');
}

async function judge(
  setting: Setting,
  options: ComparisonOptions,
  group: Group,
  trial: Planned,
  shared: Outcome,
): Promise<Result> {
  const isAtFault = ({ hasLostMember, isWrong }: Outcome): boolean => hasLostMember || isWrong;
  const isUndecided = (outcome: Outcome): boolean => outcome.problem !== undefined && !isAtFault(outcome);
  // The keys of other trials could kill etcd, and so excuse Quoin. Both therefore get the trial alone.
  const alone = { ...group, count: trial.count, leasedCount: trial.needsLease === true ? trial.count : 0 };
  const quoin =
    isUndecided(shared) && group.trials.length > 1 ? (await play(setting, alone, [trial]))[0]! : shared;
  const needsEtcd = options.runsEtcdAlways || isUndecided(quoin);
  const etcd = needsEtcd ? await playOnEtcd(setting, options.etcdPath, alone, trial) : [];
  const hasFailed =
    isAtFault(quoin) || (isUndecided(quoin) && etcd.every(({ problem }) => problem === undefined));
  return { kind: trial.kind.name, details: describe(trial, group, setting), quoin, etcd, hasFailed };
}

function select(setting: Setting, options: ComparisonOptions): Group[] {
  const groups = plan(setting, options).filter(({ trials }) =>
    trials.some(({ kind }) => options.kinds.test(kind.name)),
  );
  if (options.runsAll || setting.mebibytes * setting.members <= QUICK_MEBIBYTES_MAX) return groups;
  const slow = groups.filter(({ trials }) => trials[0]!.kind.content === 'keys');
  const drawn = slow[(options.seed + setting.mebibytes) % slow.length];
  return groups.filter((group) => group === drawn || !slow.includes(group));
}

export async function* compare(setting: Setting, options: ComparisonOptions): AsyncGenerator<Result> {
  for (const group of select(setting, options)) {
    const waiting = group.trials.filter(({ kind }) => options.kinds.test(kind.name));
    while (waiting.length > 0) {
      for (const outcome of await play(setting, group, waiting))
        yield await judge(setting, options, group, waiting.shift()!, outcome);
    }
  }
}
