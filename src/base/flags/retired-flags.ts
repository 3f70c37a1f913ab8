/**
 * Flags of etcd 3.3 to 3.6 that have no replacement. Unit files and argument lists still carry them, usually
 * with harmless values, so they are accepted with a note. A value that asks for behaviour that no longer
 * exists is rejected.
 */
import type { FlagKind, FlagSpec, FlagValue } from './go-flags.ts';

interface Retired {
  readonly kind: FlagKind;
  /** Why it has no effect. */
  readonly because: string;
  /** The only accepted value, if there is such a restriction, and the error for other values. */
  readonly only?: { readonly value: string; readonly refusal: string };
}

const NO_V2 = 'Quoin has no v2 API and refuses v2 clients';
const NO_PROXY = 'there is no v2 proxy';

const PROXY_REFUSAL = 'there is no v2 proxy, and a full member would start instead';
const DISCOVERY_REFUSAL =
  'there is no v2 discovery, and the member would start a separate cluster: use --discovery-token and --discovery-endpoints';

function authorityRefusal(prefix: string): string {
  return `it was removed in 3.4: use --${prefix}trusted-ca-file and --${prefix}client-cert-auth`;
}

const RETIRED: ReadonlyMap<string, Retired> = new Map<string, Retired>([
  ['enable-v2', { kind: 'bool', because: NO_V2 }],
  ['experimental-enable-v2v3', { kind: 'string', because: NO_V2 }],
  ['proxy', { kind: 'string', because: NO_PROXY, only: { value: 'off', refusal: PROXY_REFUSAL } }],
  ...['failure-wait', 'refresh-interval', 'dial-timeout', 'write-timeout', 'read-timeout'].map(
    (name): [string, Retired] => [`proxy-${name}`, { kind: 'uint', because: NO_PROXY }],
  ),
  [
    'discovery',
    { kind: 'string', because: 'there is no v2 discovery', only: { value: '', refusal: DISCOVERY_REFUSAL } },
  ],
  ['discovery-proxy', { kind: 'string', because: 'there is no v2 discovery' }],
  ...['', 'peer-'].map((prefix): [string, Retired] => {
    const only = { value: '', refusal: authorityRefusal(prefix) };
    return [`${prefix}ca-file`, { kind: 'string', because: 'it is empty', only }];
  }),
  ['log-package-levels', { kind: 'string', because: 'one log level applies to everything: see --log-level' }],
  [
    'experimental-wait-cluster-ready-timeout',
    { kind: 'duration', because: 'clients are served as soon as the member is ready, with no time limit' },
  ],
]);

export const RETIRED_FLAGS: readonly FlagSpec[] = [...RETIRED].map(([name, { kind, because }]) => ({
  name,
  kind,
  default: '',
  usage: because,
  status: 'retired',
}));

/** Returns why the flag's value is rejected, or undefined if it is accepted. */
export function refusalOf(name: string, value: FlagValue): string | undefined {
  const only = RETIRED.get(name)?.only;
  return only === undefined || value === only.value ? undefined : only.refusal;
}
