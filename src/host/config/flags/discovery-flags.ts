/** The flags with which a new member finds its cluster. */
import type { Row } from './row.ts';

export const DISCOVERY_FLAGS: readonly Row[] = [
  [
    'discovery-token',
    'string',
    '',
    'works',
    'Token under which the members of a new cluster register with the discovery service.',
  ],
  [
    'discovery-endpoints',
    'list',
    '',
    'works',
    'Endpoints of the discovery service, which is another etcd or Quoin cluster.',
  ],
  ['discovery-dial-timeout', 'duration', '2s', 'works', 'Timeout for connecting to the discovery service.'],
  ['discovery-request-timeout', 'duration', '5s', 'works', 'Timeout for requests to the discovery service.'],
  [
    'discovery-keepalive-time',
    'duration',
    '2s',
    'accepted',
    'Quoin keeps no connection to the discovery service open.',
  ],
  [
    'discovery-keepalive-timeout',
    'duration',
    '6s',
    'accepted',
    'Quoin keeps no connection to the discovery service open.',
  ],
  [
    'discovery-insecure-transport',
    'bool',
    'true',
    'accepted',
    'Quoin uses TLS for a discovery endpoint if its URL starts with https, and not otherwise.',
  ],
  [
    'discovery-insecure-skip-tls-verify',
    'bool',
    'false',
    'works',
    'Do not verify the certificate of the discovery service.',
  ],
  ['discovery-cert', 'string', '', 'works', 'Client certificate for the discovery service.'],
  ['discovery-key', 'string', '', 'works', 'Private key for --discovery-cert.'],
  ['discovery-cacert', 'string', '', 'works', 'CA bundle used to verify the discovery service.'],
  ['discovery-user', 'string', '', 'works', 'User for the discovery service, as name or name:password.'],
  ['discovery-password', 'string', '', 'works', 'Password for --discovery-user.'],
  ['discovery-srv', 'string', '', 'works', 'Domain whose SRV records list the members of a new cluster.'],
  [
    'discovery-srv-name',
    'string',
    '',
    'works',
    'Suffix of the SRV service name, to select one of several clusters in a domain.',
  ],
  [
    'discovery-fallback',
    'string',
    'exit',
    'works',
    "Behaviour when discovery fails; only 'exit' is supported.",
  ],
];
