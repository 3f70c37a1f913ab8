import type { Script } from '../script.ts';

const FILES = '--cacert=$CA --cert=$CERT --key=$KEY';
const VARIABLES = { ETCDCTL_CACERT: '$CA', ETCDCTL_CERT: '$CERT', ETCDCTL_KEY: '$KEY' };

/** Members with certificates, and the variables that say the same as flags. */
export const SECURE: Script = {
  isSecure: true,
  commands: {
    TLS: [
      `put a 1 ${FILES}`,
      `get a ${FILES}`,
      { line: `get a ${FILES}`, endpoints: 'https://$ENDPOINT' },
      'get a --insecure-skip-tls-verify --cert=$CERT --key=$KEY',
      `get a ${FILES} --insecure-transport=false`,
      `endpoint health ${FILES}`,
      `endpoint status ${FILES}`,
      `endpoint hashkv ${FILES}`,
      `member list ${FILES}`,
      `endpoint health --cluster ${FILES}`,
      `snapshot save $FOLDER/snapshot.db ${FILES}`,
      'get a --cacert=$OTHERCA --cert=$CERT --key=$KEY --command-timeout=1s',
      'get a --cacert=$CA --command-timeout=1s',
      'get a --command-timeout=1s',
      { line: 'get a --command-timeout=1s', endpoints: 'http://$ENDPOINT' },
      'get a --cacert=$NOFILE',
      'get a --cacert=$CA --cert=$CERT',
      'get a --cacert=$CA --key=$KEY',
      'get a --cacert=$KEY',
      'get a --cacert=$CA --cert=$CA --key=$KEY',
      `make-mirror --prefix=zz/ --dest-cacert=$CA --dest-cert=$CERT ${FILES} $ENDPOINT`,
    ],
    variables: [
      { line: 'get a', env: VARIABLES },
      {
        line: 'get a',
        env: { ...VARIABLES, ETCDCTL_ENDPOINTS: 'https://$ENDPOINT' },
        endpoints: 'from-environment',
      },
      { line: 'get a --cacert=$CA', env: VARIABLES },
      {
        line: 'get a',
        env: { ETCDCTL_CERT: '$CERT', ETCDCTL_KEY: '$KEY', ETCDCTL_INSECURE_SKIP_TLS_VERIFY: 'true' },
      },
      { line: 'get a', env: { ...VARIABLES, ETCDCTL_INSECURE_TRANSPORT: 'false' } },
      { line: 'get a', env: { ...VARIABLES, ETCDCTL_WRITE_OUT: 'json' } },
      { line: 'get a', env: { ...VARIABLES, ETCDCTL_WRITE_OUT: 'nonsense' } },
      { line: 'get a', env: { ...VARIABLES, ETCDCTL_HEX: 'true' } },
      { line: 'get a', env: { ...VARIABLES, ETCDCTL_COMMAND_TIMEOUT: '9s' } },
      { line: 'get a', env: { ...VARIABLES, ETCDCTL_DIAL_TIMEOUT: '9s' } },
      { line: 'get a --dial-timeout=9s', env: VARIABLES },
      { line: 'get a', env: { ...VARIABLES, ETCDCTL_KEEPALIVE_TIME: '9s', ETCDCTL_KEEPALIVE_TIMEOUT: '9s' } },
      { line: 'get a --keepalive-time=9s --keepalive-timeout=9s', env: VARIABLES },
      { line: 'get a', env: { ...VARIABLES, ETCDCTL_USER: 'nobody:x' } },
      { line: 'get a', env: { ...VARIABLES, ETCDCTL_USER: 'nobody', ETCDCTL_PASSWORD: 'x' } },
      { line: 'get a', env: { ...VARIABLES, ETCDCTL_API: '3' } },
      { line: 'get a', env: { ...VARIABLES, ETCDCTL_NONSENSE: '3' } },
      { line: 'get a --consistency=l', env: { ...VARIABLES, ETCDCTL_DEBUG: 'true' } },
      { line: 'get a --debug', env: VARIABLES },
      { line: 'get a --insecure-discovery=false', env: VARIABLES },
      { line: 'get a', env: { ...VARIABLES, ETCDCTL_INSECURE_DISCOVERY: 'false' } },
    ],
  },
};
