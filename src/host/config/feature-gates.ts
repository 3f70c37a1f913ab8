/**
 * `--feature-gates`: etcd's switches for features that are not settled yet. Only InitialCorruptCheck and SetMemberLocalAddr have
 * an effect here. The values of the others are compared with what Quoin does, and a difference is logged at start.
 */
import { ConfigError, SettingError } from './config-error.ts';
import type { ConfigNote, ResolvedFlags } from './resolved-flags.ts';

interface Gate {
  readonly stage: 'ALPHA' | 'BETA';
  readonly isOnByDefault: boolean;
  /** Whether Quoin always does it; `switched` if the feature gate decides; undefined if there is nothing to switch. */
  readonly isDone: boolean | 'switched' | undefined;
  readonly why: string;
}

const COMPARED = 'members always compare their keys, and a member that differs stops';
const CHECKPOINTS = "a lease's remaining time always survives a leader change";

export const GATES: ReadonlyMap<string, Gate> = new Map<string, Gate>([
  [
    'AllAlpha',
    {
      stage: 'ALPHA',
      isOnByDefault: false,
      isDone: undefined,
      why: 'only InitialCorruptCheck and SetMemberLocalAddr change how Quoin behaves',
    },
  ],
  [
    'AllBeta',
    {
      stage: 'BETA',
      isOnByDefault: false,
      isDone: undefined,
      why: 'feature gates do not change how Quoin behaves',
    },
  ],
  ['CompactHashCheck', { stage: 'ALPHA', isOnByDefault: false, isDone: true, why: COMPARED }],
  [
    'InitialCorruptCheck',
    {
      stage: 'ALPHA',
      isOnByDefault: false,
      isDone: 'switched',
      why: 'a member compares its keys with the others before it serves',
    },
  ],
  [
    'FastLeaseKeepAlive',
    {
      stage: 'BETA',
      isOnByDefault: true,
      isDone: false,
      why: 'a keep-alive is always confirmed first, so that the next leader honours it',
    },
  ],
  ['LeaseCheckpoint', { stage: 'ALPHA', isOnByDefault: false, isDone: true, why: CHECKPOINTS }],
  ['LeaseCheckpointPersist', { stage: 'ALPHA', isOnByDefault: false, isDone: true, why: CHECKPOINTS }],
  [
    'PriorityRequest',
    {
      stage: 'ALPHA',
      isOnByDefault: false,
      isDone: undefined,
      why: 'expired leases are revoked in few log entries',
    },
  ],
  [
    'SetMemberLocalAddr',
    {
      stage: 'ALPHA',
      isOnByDefault: false,
      isDone: 'switched',
      why: 'a member connects to its peers from its advertised address',
    },
  ],
  [
    'StopGRPCServiceOnDefrag',
    { stage: 'ALPHA', isOnByDefault: false, isDone: false, why: 'defragmentation does not block requests' },
  ],
  [
    'TxnModeWriteWithSharedBuffer',
    {
      stage: 'BETA',
      isOnByDefault: true,
      isDone: undefined,
      why: "this feature gate controls a buffer of etcd's backend",
    },
  ],
]);

const TRUE = new Set(['1', 't', 'T', 'true', 'TRUE', 'True']);
const FALSE = new Set(['0', 'f', 'F', 'false', 'FALSE', 'False']);

export const isTrue = (text: string): boolean => TRUE.has(text);

/** Returns why this value of a known feature gate has no effect, if that is so. */
export function whyIgnored(name: string, isOn: boolean): string | undefined {
  const gate = GATES.get(name);
  return gate?.isDone === isOn || gate?.isDone === 'switched' ? undefined : gate?.why;
}

function parseGates(text: string): Map<string, boolean> {
  const asked = new Map<string, boolean>();
  for (const part of text.split(',')) {
    const item = part.trim();
    if (item === '') continue;
    const equals = item.indexOf('=');
    const name = (equals < 0 ? item : item.slice(0, equals)).trim();
    if (equals < 0) throw new SettingError(`missing bool value for ${name}`, 'feature-gates', undefined, 2);
    const value = item.slice(equals + 1).trim();
    if (!TRUE.has(value) && !FALSE.has(value)) {
      throw new SettingError(
        `invalid value of ${name}=${value}, err: strconv.ParseBool: parsing ${JSON.stringify(value)}: invalid syntax`,
        'feature-gates',
        undefined,
        2,
      );
    }
    if (!GATES.has(name))
      throw new SettingError(`unrecognized feature gate: ${name}`, 'feature-gates', undefined, 2);
    asked.set(name, TRUE.has(value));
  }
  return asked;
}

export interface FeatureGates {
  /** Every feature gate with its stage, and whether it counts as on. */
  readonly gates: ReadonlyMap<string, { readonly stage: Gate['stage']; readonly isOn: boolean }>;
  readonly notes: readonly ConfigNote[];
}

/** Throws {@link ConfigError} for an unknown feature gate or a value that is not a boolean. */
export function readFeatureGates(flags: ResolvedFlags): FeatureGates {
  const text = flags.value('feature-gates') as string;
  let asked: Map<string, boolean>;
  try {
    asked = parseGates(text);
  } catch (error) {
    if (!(error instanceof ConfigError) || flags.isFromFile) throw error;
    throw new ConfigError(
      `invalid value ${JSON.stringify(text)} for flag -feature-gates: ${error.message}`,
      error.exitCode,
    );
  }
  const gates = new Map<string, { stage: Gate['stage']; isOn: boolean }>();
  for (const [name, gate] of GATES) {
    const all = asked.get(gate.stage === 'ALPHA' ? 'AllAlpha' : 'AllBeta');
    const isOn = asked.get(name) ?? (all === true ? true : gate.isOnByDefault);
    gates.set(name, { stage: gate.stage, isOn });
  }
  if (gates.get('LeaseCheckpointPersist')!.isOn && !gates.get('LeaseCheckpoint')!.isOn) {
    throw new ConfigError(
      'enabling feature gate LeaseCheckpointPersist requires enabling feature gate LeaseCheckpoint',
      1,
    );
  }
  const notes: ConfigNote[] = [];
  for (const [name, isOn] of asked) {
    const why = whyIgnored(name, isOn);
    if (why === undefined) continue;
    notes.push({
      level: 'warn',
      message: 'this feature gate has no effect in Quoin',
      fields: { 'feature-gate': `${name}=${isOn}`, because: why },
    });
  }
  return { gates, notes };
}
