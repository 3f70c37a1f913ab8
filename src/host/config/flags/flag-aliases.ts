/**
 * The former flag names of etcd 3.3 to 3.6. Most lost their `experimental-` prefix, some became feature gates, and
 * others have no successor (see `retired-flags.ts`). A command line, environment or file that uses them still starts a
 * member.
 */
import type { FlagSpec, FlagValue } from '../../../base/flags/go-flags.ts';
import { RETIRED_FLAGS } from '../../../base/flags/retired-flags.ts';
import { SERVER_FLAGS } from './server-flags.ts';

const RENAMED: ReadonlyMap<string, string> = new Map([
  ...[
    'backend-bbolt-freelist-type',
    'bootstrap-defrag-threshold-megabytes',
    'compact-hash-check-time',
    'compaction-batch-limit',
    'compaction-sleep-interval',
    'corrupt-check-time',
    'distributed-tracing-address',
    'distributed-tracing-instance-id',
    'distributed-tracing-sampling-rate',
    'distributed-tracing-service-name',
    'downgrade-check-time',
    'enable-distributed-tracing',
    'max-learners',
    'memory-mlock',
    'peer-skip-client-san-verification',
    'snapshot-catchup-entries',
    'warning-apply-duration',
    'warning-unary-request-duration',
    'watch-progress-notify-interval',
  ].map((name): [string, string] => [`experimental-${name}`, name]),
  ['log-output', 'log-outputs'],
]);

export const GATE_FLAGS: ReadonlyMap<string, string> = new Map([
  ['experimental-compact-hash-check-enabled', 'CompactHashCheck'],
  ['experimental-enable-lease-checkpoint', 'LeaseCheckpoint'],
  ['experimental-enable-lease-checkpoint-persist', 'LeaseCheckpointPersist'],
  ['experimental-initial-corrupt-check', 'InitialCorruptCheck'],
  ['experimental-set-member-localaddr', 'SetMemberLocalAddr'],
  ['experimental-stop-grpc-service-on-defrag', 'StopGRPCServiceOnDefrag'],
  ['experimental-txn-mode-write-with-shared-buffer', 'TxnModeWriteWithSharedBuffer'],
]);

function aliasSpecs(): FlagSpec[] {
  const specs = [...RENAMED].map(([name, today]): FlagSpec => ({ ...SERVER_FLAGS.get(today)!, name }));
  for (const [name, gate] of GATE_FLAGS) {
    specs.push({ name, kind: 'bool', default: 'false', usage: `--feature-gates=${gate}.`, status: 'works' });
  }
  specs.push({ name: 'debug', kind: 'bool', default: 'false', usage: '--log-level=debug.', status: 'works' });
  return [...specs, ...RETIRED_FLAGS];
}

/** The server's flags, and those of older releases. */
export const KNOWN_FLAGS: ReadonlyMap<string, FlagSpec> = new Map([
  ...SERVER_FLAGS,
  ...aliasSpecs().map((spec): [string, FlagSpec] => [spec.name, spec]),
]);

export interface Renamed {
  readonly values: ReadonlyMap<string, FlagValue>;
  /** Old names that were used, each with what to write instead. */
  readonly old: ReadonlyMap<string, string>;
  /** Those that have no successor, with what they were given. */
  readonly retired: ReadonlyMap<string, FlagValue>;
}

/** Moves the values of old flag names to the current names, which win if both were used. */
export function renameOldFlags(given: ReadonlyMap<string, FlagValue>): Renamed {
  const values = new Map<string, FlagValue>();
  const old = new Map<string, string>();
  const retired = new Map<string, FlagValue>();
  const gates: string[] = [];
  for (const [name, value] of given) {
    const gate = GATE_FLAGS.get(name);
    const today = RENAMED.get(name);
    if (gate !== undefined) {
      gates.push(`${gate}=${value}`);
      old.set(name, `feature-gates=${gate}=${value}`);
    } else if (today !== undefined) {
      if (!given.has(today)) values.set(today, value);
      old.set(name, today);
    } else if (name === 'debug') {
      if (value === true && !given.has('log-level')) values.set('log-level', 'debug');
      old.set(name, 'log-level=debug');
    } else if (KNOWN_FLAGS.get(name)!.status === 'retired') {
      retired.set(name, value);
    } else {
      values.set(name, value);
    }
  }
  if (gates.length > 0) {
    const asked = (values.get('feature-gates') as string | undefined) ?? '';
    values.set('feature-gates', [...gates, ...(asked === '' ? [] : [asked])].join(','));
  }
  return { values, old, retired };
}
