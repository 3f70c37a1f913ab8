import { flag, type ProxyCommand, type ProxyFlag } from './command-line.ts';

const MEBIBYTE = 1024 * 1024;

const MEMBERS: readonly ProxyFlag[] = [
  flag(
    'endpoints',
    'strings',
    ['127.0.0.1:2379'],
    'Comma-separated endpoints of the members',
    'a:2379,b:2379,c:2379',
  ),
  flag(
    'endpoints-auto-sync-interval',
    'duration',
    0,
    'Interval for refreshing the endpoints from the member list; 0 disables it',
    '1m',
  ),
  flag('discovery-srv', 'string', '', 'Domain whose SRV records list the members', 'example.com'),
  flag(
    'discovery-srv-name',
    'string',
    '',
    'Suffix of the SRV service name, to select one of several clusters',
    'orders',
  ),
  flag('insecure-discovery', 'bool', false, 'Accept insecure SRV records without verifying the members', ''),
  flag('cacert', 'string', '', 'CA bundle (PEM) used to verify the members', 'ca.pem'),
  flag(
    'cert',
    'string',
    '',
    'Client certificate (PEM) for the members; it must have no common name, or all clients would act as that user',
    'proxy-client.pem',
  ),
  flag('key', 'string', '', 'Private key (PEM) for --cert', 'proxy-client.key'),
  flag('insecure-skip-tls-verify', 'bool', false, "Do not verify the members' certificates", ''),
  flag('dial-keepalive-time', 'duration', 0, 'Idle time before the proxy pings a member; 0 means 5s', '10s'),
  flag('dial-keepalive-timeout', 'duration', 20_000, "Time to wait for a member's response to a ping", '3s'),
  flag('permit-without-stream', 'bool', false, 'Ping members even when no call is in progress', ''),
  flag('max-send-bytes', 'int', 1.5 * MEBIBYTE, 'Maximum request size in bytes', '10485760'),
  flag('max-recv-bytes', 'int', 2 ** 31 - 1, 'Maximum response size in bytes', '67108864'),
];

const CALLERS: readonly ProxyFlag[] = [
  flag('listen-addr', 'string', '127.0.0.1:23790', 'Address to listen on', '0.0.0.0:23790'),
  flag(
    'metrics-addr',
    'string',
    '',
    'Additional URL that serves only health and metrics',
    'http://0.0.0.0:2381',
  ),
  flag('cert-file', 'string', '', 'Server certificate (PEM) for clients', 'proxy.pem'),
  flag('key-file', 'string', '', 'Private key (PEM) for --cert-file', 'proxy.key'),
  flag(
    'trusted-ca-file',
    'string',
    '',
    'CA bundle (PEM) used to verify clients; makes client certificates mandatory',
    'clients-ca.pem',
  ),
  flag('client-crl-file', 'string', '', 'Revocation list for client certificates', 'revoked.crl'),
  flag('auto-tls', 'bool', false, 'Serve TLS with a self-signed certificate', ''),
  flag('self-signed-cert-validity', 'uint', 1, 'Validity of the self-signed certificate in years', '2'),
  flag(
    'data-dir',
    'string',
    'default.proxy',
    'Directory for the self-signed certificate',
    '/var/lib/quoin-proxy',
  ),
  flag(
    'listen-cipher-suites',
    'strings',
    [],
    "Cipher suites for TLS 1.2; the default is OpenSSL's list",
    'TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256',
  ),
  flag('tls-min-version', 'string', 'TLS1.2', 'Minimum TLS version: TLS1.2 or TLS1.3', 'TLS1.3'),
  flag('tls-max-version', 'string', '', 'Maximum TLS version: TLS1.2 or TLS1.3', 'TLS1.2'),
  flag(
    'max-concurrent-streams',
    'uint',
    2 ** 32 - 1,
    'Maximum number of concurrent streams per connection',
    '1000',
  ),
  flag(
    'grpc-keepalive-min-time',
    'duration',
    5000,
    "Minimum interval between a client's pings; faster clients are disconnected",
    '10s',
  ),
  flag(
    'grpc-keepalive-interval',
    'duration',
    7_200_000,
    'Idle time before the proxy pings a client; 0 disables pings',
    '1m',
  ),
  flag('grpc-keepalive-timeout', 'duration', 20_000, "Time to wait for a client's response to a ping", '5s'),
];

const SERVICE: readonly ProxyFlag[] = [
  flag('namespace', 'string', '', 'Prefix that is added to all keys and hidden from clients', '/orders/'),
  flag(
    'advertise-client-url',
    'string',
    '127.0.0.1:23790',
    "Address to advertise in the member list; if empty, the members' own addresses",
    'proxy-1:23790',
  ),
  flag(
    'resolver-prefix',
    'string',
    '',
    'Key prefix under which proxies register, so that the member list shows all of them',
    'proxies/orders',
  ),
  flag('resolver-ttl', 'int', 0, "Time to live of the proxy's registration in seconds", '60'),
  flag(
    'experimental-serializable-ordering',
    'bool',
    false,
    'Never return a serializable read that is older than an earlier one',
    '',
  ),
  flag(
    'experimental-leasing-prefix',
    'string',
    '',
    'Has no effect: this proxy does not cache reads',
    'leasing/',
  ),
  flag('experimental-enable-grpc-logging', 'bool', false, 'Log all requests and responses', ''),
  flag('enable-pprof', 'bool', false, 'Has no effect: only members serve profiles', ''),
  flag('debug', 'bool', false, 'Also log the errors that members return', ''),
];

export const GRPC_PROXY: ProxyCommand = {
  name: 'grpc-proxy',
  summary: 'Proxies gRPC requests to a cluster, and merges identical watches and reads',
  example: '--listen-addr=127.0.0.1:23790 --endpoints=a:2379,b:2379,c:2379',
  flags: [...MEMBERS, ...CALLERS, ...SERVICE],
};
