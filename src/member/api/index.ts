/**
 * Everything that a member serves to clients. The handlers decode and check requests, call the member in the folder
 * `server`, and encode the responses.
 *
 * `v3/` has etcd's gRPC services; start with `v3/kv/kv.ts`. `gateway/` serves them as JSON over HTTP. `http/` has the
 * other HTTP endpoints, such as `/health` and `/metrics`, and `metrics/` defines the metrics. `inspection/` is Quoin's
 * own gRPC service. `fairness/` has the queues and limits that keep one client from starving the others, and
 * `slow-requests/` records where slow requests spent their time.
 */

export { overloaded } from '../server/index.ts';
export { writeProgressOf } from './fairness/member-write-progress.ts';
export type { RateLimits } from './fairness/rate-limits.ts';
export { Traffic } from './fairness/traffic.ts';
export { type GatewayOptions, gatewayEndpoints } from './gateway/gateway.ts';
export { JSON_BYTES_PER_MESSAGE_BYTE } from './gateway/limits.ts';
export { LocalCalls } from './gateway/local-call.ts';
export { bridgeWebSocket } from './gateway/websocket-bridge.ts';
export { conditionEndpoint, notServingEndpoints, whyNotReady } from './http/condition.ts';
export { FOREIGN_PAGE, type HttpOptions, isFromForeignPage, mayBeRebound } from './http/cross-origin.ts';
export { type DebugVariables, debugVarsEndpoint, raftVariables } from './http/debug-vars.ts';
export { type Endpoint, METHOD_NOT_ALLOWED, TEXT_HEADERS } from './http/endpoint.ts';
export { healthEndpoints } from './http/health.ts';
export { HealthCounters } from './http/health-counters.ts';
export { labEndpoint } from './http/lab.ts';
export { metricsEndpoint } from './http/metrics.ts';
export { logRefusedOrigins } from './http/refused-origins.ts';
export { HttpRouter } from './http/router.ts';
export { versionEndpoint } from './http/version.ts';
export { ClusterView } from './inspection/cluster-view.ts';
export { inspectionService } from './inspection/inspection.ts';
export { REVISION_TIME_MS } from './inspection/limits.ts';
export { memberReport } from './inspection/member-report.ts';
export { RevisionTimes } from './inspection/revision-times.ts';
export { writeBuildInfo } from './metrics/build-info.ts';
export { CallMetrics } from './metrics/call-metrics.ts';
export { writeConditionMetrics } from './metrics/condition-metrics.ts';
export type { Exposition } from './metrics/exposition.ts';
export {
  type CertificateValidity,
  type HostFacts,
  type VolumeSpace,
  writeAnonymousMemoryMetrics,
  writeHostMetrics,
} from './metrics/host-metrics.ts';
export { type MeasuredMember, writeMemberMetrics } from './metrics/member-metrics.ts';
export { writeRefusalMetrics } from './metrics/traffic-metrics.ts';
export {
  type BreakdownMember,
  type Interval,
  intervalsOf,
  marksOf,
  totalsOf,
} from './slow-requests/breakdown.ts';
export { SlowRequests } from './slow-requests/slow-requests.ts';
export { authService } from './v3/auth/auth.ts';
export { endCallsOfWithdrawn, judgeAdmin, knownUser } from './v3/auth/credentials.ts';
export { clusterService } from './v3/cluster.ts';
export { electionService } from './v3/concurrency/election.ts';
export { lockService } from './v3/concurrency/lock.ts';
export type { ApiContext } from './v3/context.ts';
export { kvService } from './v3/kv/kv.ts';
export { rateLimited } from './v3/kv/rate-limited.ts';
export { leaseService } from './v3/lease/lease.ts';
export { healthService } from './v3/maintenance/health.ts';
export { maintenanceService } from './v3/maintenance/maintenance.ts';
export { snapshotService } from './v3/maintenance/snapshot.ts';
export type { Digest } from './v3/maintenance/snapshot-stream.ts';
export { isOpenEnded, OpenEndedCalls } from './v3/open-ended-calls.ts';
export { StandbyServices } from './v3/standby.ts';
export { endCallsWhenTurningAway, turningAway } from './v3/turning-away.ts';
export { type WatchServiceOptions, watchService } from './v3/watch/watch.ts';
export { WatchTimes } from './v3/watch/watch-times.ts';
