/** The text of `quoin --help`. */

import type { FlagSpec } from '../../base/flags/go-flags.ts';
import { type HelpGroup, helpSections } from '../../base/flags/help-groups.ts';
import { SERVER_FLAGS } from '../../host/config/flags/server-flags.ts';

export const FLAG_GROUPS: readonly HelpGroup[] = [
  [
    'Common flags',
    ...['name', 'data-dir', 'listen-client-urls', 'advertise-client-urls', 'listen-peer-urls'],
    ...['initial-advertise-peer-urls', 'initial-cluster', 'initial-cluster-state', 'config-file', 'version'],
  ],
  ['Web pages', 'listen-console-urls', 'console-*', 'enable-lab'],
  ['Autopilot', 'autopilot*'],
  ['Backup and restore', 'backup-*', 'restore-*', 'standby'],
  [
    'Cluster',
    ...['initial-*', 'heartbeat-interval', 'election-timeout', 'pre-vote', 'strict-reconfig-check'],
    ...['leader-priority', 'max-learners', 'force-new-cluster', 'peer-protocol', 'peer-version'],
  ],
  ['Discovery', 'discovery-*'],
  [
    'Client TLS',
    ...['cert-file', 'key-file', 'trusted-ca-file', 'client-*', 'auto-tls', 'self-signed-*', 'cipher-suites'],
    'tls-*',
  ],
  ['Peer TLS', 'peer-*'],
  [
    'Authentication and access',
    'cluster-file',
    'root-password-file',
    'auth-*',
    'bcrypt-cost',
    'cors',
    'host-whitelist',
  ],
  [
    'Storage and compaction',
    ...['wal-dir', 'quota-*', '*compaction-*', 'snapshot-*', 'backend-*', 'bootstrap-*', 'corrupt-*'],
    ...['auto-defrag', 'unsafe-no-fsync', 'memory-*'],
  ],
  [
    'Logging and monitoring',
    'log*',
    'enable-log-*',
    'warning-*',
    '*metrics*',
    'enable-pprof',
    '*distributed-tracing*',
  ],
  [
    'Requests and connections',
    'listen-*',
    'max-*',
    '*grpc-*',
    'socket-*',
    'watch-*',
    'raft-*',
    '*-rate-limits',
  ],
];

function flagLines(specs: readonly FlagSpec[]): string {
  return specs
    .map(({ name, kind, default: value, usage }) => {
      return `  --${name} ${kind === 'bool' ? `(default '${value}')` : `'${value}'`}\n        ${usage}`;
    })
    .join('\n');
}

export function serverHelp(): string {
  const specs = [...SERVER_FLAGS.values()];
  const withoutEffect = specs.filter(({ status }) => status === 'accepted');
  const working = specs.filter(({ status }) => status !== 'accepted' && status !== 'legacy');
  return [
    'Usage: quoin [flags]\n       quoin init --address ADDRESS [flags]\n       quoin join --address ADDRESS --cluster-file FILE [flags]\n       quoin rotate trust|present|drop [flags]\n       quoin gateway start [flags]\n       quoin grpc-proxy start [flags]',
    'Without flags, quoin runs one member on localhost:2379. Each flag is shown with its default.\n' +
      'You can also set a flag with an environment variable, such as ETCD_DATA_DIR or QUOIN_DATA_DIR for --data-dir.',
    helpSections(FLAG_GROUPS, working, ({ name }) => name, flagLines),
    `Accepted for compatibility with etcd, but without effect:\n${flagLines(withoutEffect)}`,
  ].join('\n\n');
}
