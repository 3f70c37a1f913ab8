/**
 * Everything that a member serves to clients. The handlers decode and check requests, call the member in the folder
 * `server`, and encode the responses.
 *
 * `v3/` has etcd's gRPC services; start with `v3/kv/kv.ts`. `gateway/` serves them as JSON over HTTP. `http/` has the
 * other HTTP endpoints, such as `/health` and `/metrics`, and `metrics/` defines the metrics. `inspection/` is Quoin's
 * own gRPC service. `fairness/` has the queues and limits that keep one client from starving the others, and
 * `slow-requests/` records where slow requests spent their time.
 */

export { overloaded } from '../server/index.js';
export { writeProgressOf } from './fairness/member-write-progress.js';
export type { RateLimits } from './fairness/rate-limits.js';
export { Traffic } from './fairness/traffic.js';
export { type GatewayOptions, gatewayEndpoints } from './gateway/gateway.js';
export { JSON_BYTES_PER_MESSAGE_BYTE } from './gateway/limits.js';
export { LocalCalls } from './gateway/local-call.js';
export { bridgeWebSocket } from './gateway/websocket-bridge.js';
export { conditionEndpoint, notServingEndpoints, whyNotReady } from './http/condition.js';
export { FOREIGN_PAGE, type HttpOptions, isFromForeignPage, mayBeRebound } from './http/cross-origin.js';
export { type DebugVariables, debugVarsEndpoint, raftVariables } from './http/debug-vars.js';
export { type Endpoint, METHOD_NOT_ALLOWED, TEXT_HEADERS } from './http/endpoint.js';
export { healthEndpoints } from './http/health.js';
export { HealthCounters } from './http/health-counters.js';
export { labEndpoint } from './http/lab.js';
export { metricsEndpoint } from './http/metrics.js';
export { logRefusedOrigins } from './http/refused-origins.js';
export { HttpRouter } from './http/router.js';
export { versionEndpoint } from './http/version.js';
export { ClusterView } from './inspection/cluster-view.js';
export { inspectionService } from './inspection/inspection.js';
export { REVISION_TIME_MS } from './inspection/limits.js';
export { memberReport } from './inspection/member-report.js';
export { RevisionTimes } from './inspection/revision-times.js';
export { writeBuildInfo } from './metrics/build-info.js';
export { CallMetrics } from './metrics/call-metrics.js';
export { writeConditionMetrics } from './metrics/condition-metrics.js';
export type { Exposition } from './metrics/exposition.js';
export {
  type CertificateValidity,
  type HostFacts,
  type VolumeSpace,
  writeAnonymousMemoryMetrics,
  writeHostMetrics,
} from './metrics/host-metrics.js';
export { type MeasuredMember, writeMemberMetrics } from './metrics/member-metrics.js';
export { writeRefusalMetrics } from './metrics/traffic-metrics.js';
export {
  type BreakdownMember,
  type Interval,
  intervalsOf,
  marksOf,
  totalsOf,
} from './slow-requests/breakdown.js';
export { SlowRequests } from './slow-requests/slow-requests.js';
export { authService } from './v3/auth/auth.js';
export { judgeAdmin, knownUser } from './v3/auth/credentials.js';
export { clusterService } from './v3/cluster.js';
export { electionService } from './v3/concurrency/election.js';
export { lockService } from './v3/concurrency/lock.js';
export type { ApiContext } from './v3/context.js';
export { kvService } from './v3/kv/kv.js';
export { rateLimited } from './v3/kv/rate-limited.js';
export { LeaderMonitor } from './v3/leader-monitor.js';
export { leaseService } from './v3/lease/lease.js';
export { healthService } from './v3/maintenance/health.js';
export { maintenanceService } from './v3/maintenance/maintenance.js';
export { snapshotService } from './v3/maintenance/snapshot.js';
export type { Digest } from './v3/maintenance/snapshot-stream.js';
export { isOpenEnded, OpenEndedCalls } from './v3/open-ended-calls.js';
export { StandbyServices } from './v3/standby.js';
export { endCallsWhenTurningAway, turningAway } from './v3/turning-away.js';
export { type WatchServiceOptions, watchService } from './v3/watch/watch.js';
export { WatchTimes } from './v3/watch/watch-times.js';
