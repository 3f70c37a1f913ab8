export { withBoxTables } from './box-tables.js';
export { type ClusterOptions, ClusterProcess, type MemberStatus } from './cluster.js';
export { type CommandOptions, type CommandResult, runCommand } from './command.js';
export { type EtcdctlClient, installedEtcdctls } from './etcdctl-clients.js';
export { freeBasePort, freePort } from './free-port.js';
export { type HttpReply, httpGet } from './http-get.js';
export { call, get, outcome, put, remove, revisionNow, revisionOf } from './kv.js';
export {
  describeExit,
  type ExitStatus,
  type MemberOptions,
  MemberProcess,
  type MemberTls,
} from './member-process.js';
export { type MetricFamily, metricSum, parseMetrics } from './metrics-text.js';
export { type CertificateFiles, type CertificateOptions, TestAuthority } from './pki.js';
export {
  findEtcdProgram,
  findEtcdServer,
  findEtcdServers,
  findInPath,
  findServer,
  type Program,
  programUnderTest,
  versionOf,
} from './programs.js';
export {
  decode,
  encode,
  lengthDelimited,
  type Message,
  type Scalar,
  type Value,
  varint,
} from './proto-codec.js';
export { RawClient, type RawClientOptions, type RawStream, type UnaryResponse } from './raw-client.js';
export { render, renderBytes } from './render.js';
export { REPOSITORY_ROOT } from './repository.js';
export { skipUnless, skipWithoutServer } from './requirement.js';
export { TcpRelay, type Valve, type Valves, withLatency } from './tcp-relay.js';
export { removeDir, tempDir } from './temp-dir.js';
export { channelCredentials, etcdctlFlags, type TlsAccess, tlsOptions } from './tls.js';
export { UnreadOutput } from './unread-output.js';
export { eventually, sleep, WAIT_TIMEOUT_MS } from './wait.js';
