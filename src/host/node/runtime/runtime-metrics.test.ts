import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RuntimeMetrics, withUsualLag } from './runtime-metrics.ts';

test("process and runtime metrics have Prometheus' standard names, each once", async () => {
  const text = await new RuntimeMetrics().text();
  const value = (name: string): number => {
    const lines = text.split('\n').filter((line) => line.startsWith(`${name} `));
    assert.equal(lines.length, 1, name);
    return Number(lines[0]!.split(' ')[1]);
  };
  assert.ok(value('process_resident_memory_bytes') > 1e6);
  assert.ok(value('process_cpu_seconds_total') > 0);
  assert.ok(Math.abs(value('process_start_time_seconds') - Date.now() / 1000) < 3600);
  for (const name of ['os_fd_limit', 'os_fd_used', 'process_virtual_memory_max_bytes'])
    assert.ok(value(name) >= 0, name);
  assert.match(text, /^nodejs_version_info\{version="v\d+/m);
  assert.ok(value('process_network_receive_bytes_total') >= 0);
  assert.ok(text.endsWith('\n') && !text.includes('\n\n# HELP process_network_transmit'));
});

test('the lag of the event loop does not include the long sampling interval', () => {
  const lines = withUsualLag(
    'nodejs_eventloop_lag_p99_seconds 0.99\nnodejs_eventloop_lag_mean_seconds Nan\nnodejs_eventloop_lag_seconds 0.5',
  );
  assert.deepEqual(
    lines.split('\n').map((line) => Number(line.split(' ')[1])),
    [0.5, 0, 0.5],
  );
});
