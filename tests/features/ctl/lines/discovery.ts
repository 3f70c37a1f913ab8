import type { LineOptions, Script } from '../script.ts';

/** No flag names endpoints: DNS does. */
const found = (line: string, env: LineOptions['env'] = {}): LineOptions => ({
  line,
  env,
  endpoints: 'from-environment',
});

const DOMAIN = 'plain$PORT.etcd.test';
const FILES = '--cacert=$CA --cert=$CERT --key=$KEY';

/** etcdctl's endpoint commands do not ask DNS. */
export const OF_ENDPOINTS = [
  `endpoint health --discovery-srv=${DOMAIN}`,
  `endpoint status --discovery-srv=${DOMAIN}`,
  `endpoint health --discovery-srv=secure$PORT.etcd.test ${FILES} --insecure-discovery=false`,
] as const;

/** Members whose addresses DNS knows. */
export const DISCOVERY: Script = {
  commands: {
    discovery: [
      found(`put a 1 --discovery-srv=${DOMAIN}`),
      found(`get a -d ${DOMAIN}`),
      found(`get a -d ${DOMAIN} -w json`),
      found(OF_ENDPOINTS[0]),
      found(OF_ENDPOINTS[1]),
      found(`member list --discovery-srv=${DOMAIN}`),
      // With both, DNS wins.
      { line: `get a --discovery-srv=${DOMAIN}`, endpoints: '$CLOSED' },
      found('get a', { ETCDCTL_DISCOVERY_SRV: DOMAIN }),
      found('get a --discovery-srv=blue$PORT.etcd.test --discovery-srv-name=blue'),
      found('get a', {
        ETCDCTL_DISCOVERY_SRV: 'blue$PORT.etcd.test',
        ETCDCTL_DISCOVERY_SRV_NAME: 'blue',
      }),
      found(`get a --discovery-srv=${DOMAIN} --discovery-srv-name=blue`),
      found('get a --discovery-srv=unknown.etcd.test'),
      { line: 'get a --discovery-srv=unknown.etcd.test', endpoints: '$ENDPOINT' },
      { line: `get a --discovery-srv=${DOMAIN} --insecure-discovery=false`, endpoints: '$ENDPOINT' },
      {
        line: `get a --discovery-srv=${DOMAIN}`,
        env: { ETCDCTL_INSECURE_DISCOVERY: 'false' },
        endpoints: '$ENDPOINT',
      },
      { line: 'get a --discovery-srv-name=blue', endpoints: '$ENDPOINT' },
      { line: 'get a --insecure-discovery=false', endpoints: '$ENDPOINT' },
    ],
  },
};

/** Members with certificates, for their own names and for the domain. */
export const SECURE_DISCOVERY: Script = {
  isSecure: true,
  commands: {
    'discovery by TLS': [
      found(`put a 1 --discovery-srv=secure$PORT.etcd.test ${FILES}`),
      found(`get a --discovery-srv=secure$PORT.etcd.test ${FILES} --insecure-discovery=false`),
      found(OF_ENDPOINTS[2]),
      found('get a --discovery-srv=secure$PORT.etcd.test --command-timeout=1s'),
      found(`get a --discovery-srv=plain$PORT.etcd.test ${FILES} --command-timeout=1s`),
    ],
  },
};
