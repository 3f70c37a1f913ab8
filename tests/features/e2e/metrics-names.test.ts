/** Dashboards and alerts ask for etcd's metrics by name: those of 3.5, and what came with 3.6 and 3.7. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connect } from '../../support/harness/clients/client.ts';
import {
  eventually,
  httpGet,
  MemberProcess,
  type MetricFamily,
  metricSum,
  parseMetrics,
  removeDir,
  skipWithoutServer,
} from '../../support/harness/index.ts';

/** Without a prefix: `etcd_`. */
const NAMES = `
  cluster_version
  debugging_auth_revision
  debugging_disk_backend_commit_{rebalance,spill,write}_duration_seconds
  debugging_lease_{granted,renewed,revoked,ttl}_total
  debugging_mvcc_{compact_revision,current_revision,events_total,keys_total,pending_events_total,range_total}
  debugging_mvcc_{slow_watcher_total,total_put_size_in_bytes,watch_stream_total,watcher_total}
  debugging_mvcc_db_compaction_{keys_total,last,pause_duration_milliseconds,total_duration_milliseconds}
  debugging_mvcc_index_compaction_pause_duration_milliseconds
  debugging_server_alarms
  debugging_server_lease_expired_total
  debugging_server_watch_send_loop_{watch_stream_duration,watch_stream_duration_per_event}_seconds
  debugging_server_watch_send_loop_{control_stream_duration,progress_duration}_seconds
  debugging_snap_save_{marshalling,total}_duration_seconds
  disk_backend_{commit,defrag,snapshot}_duration_seconds
  disk_defrag_inflight
  disk_wal_{fsync_duration_seconds,write_duration_seconds,write_bytes_total}
  grpc_proxy_{cache_hits,cache_keys,cache_misses,events_coalescing,watchers_coalescing}_total
  mvcc_db_{open_read_transactions,total_size_in_bytes,total_size_in_use_in_bytes}
  mvcc_{delete,put,range,txn}_total
  mvcc_{hash,hash_rev}_duration_seconds
  network_client_grpc_{received,sent}_bytes_total
  server_{apply,range,request}_duration_seconds
  server_{client_requests_total,feature_enabled,has_leader,health_failures,health_success,id}
  server_{heartbeat_send_failures_total,is_leader,is_learner,leader_changes_seen_total,version}
  server_{learner_promote_successes,quota_backend_bytes,snapshot_apply_in_progress_total}
  server_proposals_{applied_total,committed_total,failed_total,pending}
  server_{read_indexes_failed,slow_apply,slow_read_indexes}_total
  snap_{fsync,db_fsync,db_save_total}_duration_seconds
`;

const OTHERS = [
  ...['handled', 'msg_received', 'msg_sent', 'started'].map((name) => `grpc_server_${name}_total`),
  ...['os_fd_limit', 'os_fd_used', 'promhttp_metric_handler_requests_total'],
  ...['cpu_seconds_total', 'max_fds', 'open_fds', 'resident_memory_bytes', 'start_time_seconds'].map(
    (name) => `process_${name}`,
  ),
];

/** `a_{b,c}_d` as a shell reads it. */
function expand(pattern: string): string[] {
  const [, before, choices, after] = /^([^{]*)\{([^}]*)\}(.*)$/.exec(pattern) ?? [];
  return choices === undefined ? [pattern] : choices.split(',').map((choice) => before + choice + after);
}

async function scrape(member: MemberProcess): Promise<ReadonlyMap<string, MetricFamily>> {
  return parseMetrics((await httpGet(`${member.clientUrl}/metrics`)).body);
}

test('every metric is there by its name, and those of 3.7 count', {
  skip: skipWithoutServer('quoin'),
}, async () => {
  const member = await MemberProcess.launch('quoin');
  const client = connect(member.endpoint);
  try {
    const watch = client.watch();
    watch.send({ createRequest: { key: 'k' } });
    await watch.must();
    for (let i = 0; i < 5; i++) await client.kv.put({ key: 'k', value: String(i) });
    for (let i = 0; i < 5; i++) await watch.must();
    for (let i = 0; i < 7; i++) await client.kv.range({ key: 'k' });
    await assert.rejects(client.kv.range({ key: 'k', revision: 999 }));
    const { header } = await client.maintenance.status({});
    await client.maintenance.alarm({ action: 1, memberId: header!.memberId, alarm: 1 });
    // Some are counted at the end of a turn.
    const counts = async (): Promise<unknown> => {
      const metrics = await scrape(member);
      const of = (name: string, labels = {}): number => metricSum(metrics, `etcd_${name}`, labels);
      return {
        puts: of('server_request_duration_seconds_count', { type: 'Put', success: 'true' }),
        ranges: of('server_range_duration_seconds_count', { success: 'true' }),
        refused: of('server_range_duration_seconds_count', { success: 'false' }),
        alarms: of('debugging_server_alarms', { alarm_type: 'NOSPACE' }),
        events: of('debugging_server_watch_send_loop_watch_stream_duration_seconds_count'),
        control: of('debugging_server_watch_send_loop_control_stream_duration_seconds_count'),
      };
    };
    const expected = { puts: 5, ranges: 7, refused: 1, alarms: 1, events: 5, control: 1 };
    await eventually(async () => assert.deepEqual(await counts(), expected));
    const names = NAMES.trim().split(/\s+/).flatMap(expand);
    const there = await scrape(member);
    const missing = [...names.map((name) => `etcd_${name}`), ...OTHERS].filter((name) => !there.has(name));
    assert.deepEqual(missing, []);
    watch.cancel();
  } finally {
    client.close();
    await member.stop();
    removeDir(member.dataDir);
  }
});
