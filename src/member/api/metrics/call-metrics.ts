/** Calls of clients, under the names that Go's gRPC monitoring library made common. */
import type { BucketHistogram } from '../../../base/stdx/index.ts';
import type { CallCounters, MethodCounters, OutcomeTimes } from '../../../rpc/transport/index.ts';
import { RPC_METHODS, type RpcMethod } from '../../../rpc/wire/index.ts';
import type { Exposition, Labels } from './exposition.ts';

/** Names of the status codes from 0 on, as that library spells them. */
const CODE_NAMES = [
  'OK',
  'Canceled',
  'Unknown',
  'InvalidArgument',
  'DeadlineExceeded',
  'NotFound',
  'AlreadyExists',
  'PermissionDenied',
  'ResourceExhausted',
  'FailedPrecondition',
  'Aborted',
  'OutOfRange',
  'Unimplemented',
  'Internal',
  'Unavailable',
  'DataLoss',
  'Unauthenticated',
];

const TYPE_NAMES: Readonly<Record<RpcMethod['kind'], string>> = {
  unary: 'unary',
  serverStream: 'server_stream',
  bidiStream: 'bidi_stream',
};

/** etcd's names of the requests that it times from end to end. */
const TIMED_REQUESTS: Readonly<Record<string, string>> = {
  '/etcdserverpb.KV/Range': 'Range',
  '/etcdserverpb.KV/Put': 'Put',
  '/etcdserverpb.KV/DeleteRange': 'DeleteRange',
  '/etcdserverpb.KV/Txn': 'Txn',
  '/etcdserverpb.KV/Compact': 'Compaction',
  '/etcdserverpb.Lease/LeaseGrant': 'LeaseGrant',
  '/etcdserverpb.Lease/LeaseRevoke': 'LeaseRevoke',
  '/etcdserverpb.Maintenance/Alarm': 'Alarm',
  '/etcdserverpb.Auth/Authenticate': 'Authenticate',
  '/etcdserverpb.Auth/AuthEnable': 'AuthEnable',
  '/etcdserverpb.Auth/AuthDisable': 'AuthDisable',
  '/etcdserverpb.Auth/AuthStatus': 'AuthStatus',
  '/etcdserverpb.Auth/UserAdd': 'AuthUserAdd',
  '/etcdserverpb.Auth/UserGet': 'AuthUserGet',
  '/etcdserverpb.Auth/UserList': 'AuthUserList',
  '/etcdserverpb.Auth/UserDelete': 'AuthUserDelete',
  '/etcdserverpb.Auth/UserChangePassword': 'AuthUserChangePassword',
  '/etcdserverpb.Auth/UserGrantRole': 'AuthUserGrantRole',
  '/etcdserverpb.Auth/UserRevokeRole': 'AuthUserRevokeRole',
  '/etcdserverpb.Auth/RoleAdd': 'AuthRoleAdd',
  '/etcdserverpb.Auth/RoleGet': 'AuthRoleGet',
  '/etcdserverpb.Auth/RoleList': 'AuthRoleList',
  '/etcdserverpb.Auth/RoleDelete': 'AuthRoleDelete',
  '/etcdserverpb.Auth/RoleGrantPermission': 'AuthRoleGrantPermission',
  '/etcdserverpb.Auth/RoleRevokePermission': 'AuthRoleRevokePermission',
};

/** Services whose methods etcd shows only once they were called. */
const SHOWN_ONCE_USED = ['v3lockpb.Lock', 'v3electionpb.Election'];

interface MethodSeries {
  readonly labels: Labels;
  readonly counters: MethodCounters;
}

function labelsOf({ path, kind }: RpcMethod): Labels & { readonly grpc_service: string } {
  const [, service, method] = path.split('/') as [string, string, string];
  return { grpc_method: method, grpc_service: service, grpc_type: TYPE_NAMES[kind] };
}

export class CallMetrics {
  readonly #counters: CallCounters;
  readonly #always: readonly MethodSeries[];
  readonly #onceUsed: readonly MethodSeries[];

  /** `served`: the paths that the server answers. */
  constructor(counters: CallCounters, served: Iterable<string>) {
    this.#counters = counters;
    const paths = new Set(served);
    const always: MethodSeries[] = [];
    const onceUsed: MethodSeries[] = [];
    for (const method of RPC_METHODS) {
      if (!paths.has(method.path)) continue;
      const labels = labelsOf(method);
      const series = { labels, counters: counters.of(method.path) };
      (SHOWN_ONCE_USED.includes(labels.grpc_service) ? onceUsed : always).push(series);
    }
    this.#always = always;
    this.#onceUsed = onceUsed;
  }

  /** Streams of a method that are open. */
  openCount(path: string): number {
    const { started, handled } = this.#counters.of(path);
    return handled.reduce((left, ended) => left - ended, started);
  }

  write(out: Exposition): void {
    // The counts have hundreds of series, which are costly to list even if they are left out.
    if (out.wants('grpc_server_handled_total')) this.#writeCounts(out);
    this.#writeTimes(out);
  }

  #writeCounts(out: Exposition): void {
    const methods = [...this.#always, ...this.#onceUsed.filter(({ counters }) => counters.started > 0)];
    const each = (value: (counters: MethodCounters) => number): [Labels, number][] =>
      methods.map(({ labels, counters }) => [labels, value(counters)]);
    out.series(
      'grpc_server_started_total',
      'counter',
      'Number of RPCs started on the server.',
      each(({ started }) => started),
    );
    out.series(
      'grpc_server_msg_received_total',
      'counter',
      'Number of messages received from clients.',
      each(({ received }) => received),
    );
    out.series(
      'grpc_server_msg_sent_total',
      'counter',
      'Number of messages sent to clients.',
      each(({ sent }) => sent),
    );
    out.countersBy(
      'grpc_server_handled_total',
      'Number of completed RPCs, by status code.',
      'grpc_code',
      CODE_NAMES,
      methods.map(({ labels, counters }) => [labels, counters.handled]),
    );
    out.histograms(
      'grpc_server_handling_seconds',
      'Time that the server took to handle a call, in seconds. It needs --metrics=extensive.',
      methods.flatMap(({ labels, counters: { handlingSeconds } }) =>
        handlingSeconds === undefined ? [] : [[labels, handlingSeconds]],
      ),
    );
    this.#writeBytes(out);
    out.series(
      'etcd_server_client_requests_total',
      'counter',
      'Number of requests, by the API version that the client reports.',
      [...this.#counters.clients()].map(({ kind, version, count }) => [
        { client_api_version: version, type: kind },
        count,
      ]),
    );
  }

  /** A series for each kind of request and outcome that there was. */
  #writeTimes(out: Exposition): void {
    const outcomes = (path: string): [success: string, times: OutcomeTimes][] => {
      const { answered, refused } = this.#counters.of(path).times;
      const all: [string, OutcomeTimes][] = [
        ['true', answered],
        ['false', refused],
      ];
      return all.filter(([, { callSeconds }]) => callSeconds.count > 0);
    };
    out.histograms(
      'etcd_server_request_duration_seconds',
      'Time from a request to its response, in seconds.',
      Object.entries(TIMED_REQUESTS).flatMap(([path, type]) =>
        outcomes(path).map(([success, { callSeconds }]): [Labels, BucketHistogram] => [
          { success, type },
          callSeconds,
        ]),
      ),
    );
    out.histograms(
      'etcd_server_range_duration_seconds',
      'Time to serve a range, excluding waiting time, in seconds.',
      outcomes('/etcdserverpb.KV/Range').map(([success, { workSeconds }]) => [{ success }, workSeconds]),
    );
  }

  #writeBytes(out: Exposition): void {
    let received = 0;
    let sent = 0;
    for (const [, counters] of this.#counters.methods()) {
      received += counters.receivedBytes;
      sent += counters.sentBytes;
    }
    out.counter(
      'etcd_network_client_grpc_received_bytes_total',
      'Bytes of the messages received from clients.',
      received,
    );
    out.counter('etcd_network_client_grpc_sent_bytes_total', 'Bytes of the messages sent to clients.', sent);
  }
}
