export { withBoxTables } from './box-tables.ts';
export { type ClusterOptions, ClusterProcess, type MemberStatus } from './cluster.ts';
export { type CommandOptions, type CommandResult, runCommand } from './command.ts';
export { type EtcdctlClient, installedEtcdctls } from './etcdctl-clients.ts';
export { freeBasePort, freePort } from './free-port.ts';
export { type HttpReply, httpGet } from './http-get.ts';
export { call, get, outcome, put, remove, revisionNow, revisionOf } from './kv.ts';
export {
  describeExit,
  type ExitStatus,
  type MemberOptions,
  MemberProcess,
  type MemberTls,
} from './member-process.ts';
export { type MetricFamily, metricSum, parseMetrics } from './metrics-text.ts';
export { type CertificateFiles, type CertificateOptions, TestAuthority } from './pki.ts';
export {
  findEtcdProgram,
  findEtcdServer,
  findEtcdServers,
  findInPath,
  findServer,
  type Program,
  programUnderTest,
  versionOf,
} from './programs.ts';
export {
  decode,
  encode,
  lengthDelimited,
  type Message,
  type Scalar,
  type Value,
  varint,
} from './proto-codec.ts';
export { RawClient, type RawClientOptions, type RawStream, type UnaryResponse } from './raw-client.ts';
export { render, renderBytes } from './render.ts';
export { REPOSITORY_ROOT } from './repository.ts';
export { skipUnless, skipWithoutServer } from './requirement.ts';
export { TcpRelay, type Valve, type Valves, withLatency } from './tcp-relay.ts';
export { removeDir, tempDir } from './temp-dir.ts';
export { channelCredentials, etcdctlFlags, type TlsAccess, tlsOptions } from './tls.ts';
export { UnreadOutput } from './unread-output.ts';
export { eventually, sleep, WAIT_TIMEOUT_MS } from './wait.ts';
